#include "actors/types/protobuf_schema.h"

#include <deque>
#include <memory>

#include <google/protobuf/descriptor.pb.h>
#include <google/protobuf/dynamic_message.h>
#include <google/protobuf/struct.pb.h>
#include <google/protobuf/text_format.h>
#include <gtest/gtest.h>

#include "actors/types/conversion.h"
#include "actors/types/describe.h"

namespace troupe::codec {
namespace {

namespace pb = google::protobuf;

// Versions of one message cannot be linked into one program, so each has a pool of its own.
class protobuf_schema_test : public testing::Test {
 protected:
  static constexpr char cents[] = "field { name: 'cents' number: 1 type: TYPE_INT32 }";
  static constexpr char fee[] = "field { name: 'fee' number: 2 type: TYPE_INT64 }";
  static constexpr char parts[] =
      "field { name: 'parts' number: 3 label: LABEL_REPEATED type_name: 'Deposit' }";
  static constexpr char state[] = "field { name: 'state' number: 4 type_name: 'State' }";

  const pb::Descriptor& deposit(const std::string& fields, const std::string& states = "") {
    pb::FileDescriptorProto file;
    EXPECT_TRUE(pb::TextFormat::ParseFromString(
        "name: 'bank.proto' message_type { name: 'Deposit' " + fields +
            "} enum_type { name: 'State' value { name: 'NEW' number: 0 } " + states + "}",
        &file));
    return *pools_.emplace_back().BuildFile(file)->message_type(0);
  }
  static std::string schema_of(const pb::Descriptor& type) {
    return schema{
        {{.what = schema::kind::text, .detail = "Deposit", .message = protobuf_schema::of(type)}}}
        .bytes();
  }
  static std::string bytes_of(const pb::Descriptor& type, const std::string& text) {
    pb::DynamicMessageFactory factory;
    const std::unique_ptr<pb::Message> m(factory.GetPrototype(&type)->New());
    EXPECT_TRUE(pb::TextFormat::ParseFromString(text, m.get()));
    return encode(m->SerializeAsString());
  }
  static std::string refusal(const std::string& from, const pb::Descriptor& to,
                             const std::string& bytes,
                             conversion::purpose use = conversion::purpose::stored) {
    const auto how = conversion::between(from, schema_of(to), "Deposit", use);
    return std::string((how.ok() ? (*how)(bytes).status() : how.status()).message());
  }
  static std::string refusal(const pb::Descriptor& from, const pb::Descriptor& to,
                             const std::string& value = "") {
    return refusal(schema_of(from), to, bytes_of(from, value));
  }

  std::deque<pb::DescriptorPool> pools_;
};

TEST_F(protobuf_schema_test, an_older_message_reads_a_value_until_a_new_field_is_used) {
  const auto &older = deposit(std::string(cents) + parts),
             &newer = deposit(std::string(cents) + fee + parts);
  EXPECT_EQ(refusal(older, newer, "cents: 5"), "");
  EXPECT_EQ(refusal(newer, older, "cents: 5 parts { cents: 1 }"), "");
  EXPECT_EQ(refusal(newer, older, "parts { fee: 3 }"),
            "Deposit: field 3 (parts): field 2 (fee) is used, and the reader does not have it");
  EXPECT_EQ(refusal(schema_of(newer), older, bytes_of(newer, "fee: 3"), conversion::purpose::reply),
            "");
  EXPECT_EQ(conversion::check_covers(schema_of(newer), schema_of(older), "Deposit").message(),
            "Deposit: field 2 (fee) is missing");
}

TEST_F(protobuf_schema_test, no_unknown_field_enters_the_log_and_entries_of_0_4_0_stay_readable) {
  const auto& older = deposit(cents);
  const auto with_fee = bytes_of(deposit(fee), "fee: 3");
  const auto of_0_4_0 = schema{{{.what = schema::kind::text, .detail = "Deposit"}}}.bytes();
  for (const auto& sender : {schema_of(older), of_0_4_0}) {
    EXPECT_EQ(refusal(sender, older, with_fee, conversion::purpose::logged),
              "Deposit: field 2 is used, and the reader does not have it");
    EXPECT_EQ(refusal(sender, older, with_fee), "");
  }
}

TEST_F(protobuf_schema_test, a_field_may_be_widened_but_must_keep_its_number_and_meaning) {
  const auto& first = deposit(cents);
  EXPECT_EQ(refusal(first, deposit("field { name: 'cents' number: 1 type: TYPE_INT64 }")), "");
  EXPECT_EQ(refusal(first, deposit("field { name: 'cents' number: 1 type: TYPE_SINT32 }")),
            "Deposit: field 1 (cents): written as int32, read as sint32");
  EXPECT_EQ(refusal(first, deposit("field { name: 'cents' number: 2 type: TYPE_INT32 }")),
            "Deposit: field 2 (cents): written with the number 1");
  EXPECT_EQ(
      refusal(first,
              deposit("field { name: 'cents' number: 1 type: TYPE_INT32 default_value: '1' }")),
      "Deposit: field 1 (cents): its default has changed");
}

TEST_F(protobuf_schema_test,
       an_enumerator_must_keep_its_number_and_is_refused_where_it_is_unknown) {
  const auto& shipped = deposit(state, "value { name: 'SHIPPED' number: 1 }");
  EXPECT_EQ(refusal(shipped, deposit(state, "value { name: 'SHIPPED' number: 2 }")),
            "Deposit: field 4 (state): SHIPPED is written as 1, and read as 2");
  EXPECT_EQ(refusal(shipped, deposit(state), "state: SHIPPED"),
            "Deposit: field 4 (state): SHIPPED is used, and the reader does not have it");
}

// Concatenated messages are merged, so these bytes are one map in two orders.
TEST_F(protobuf_schema_test, an_older_message_reads_a_wider_number_while_its_value_fits) {
  const auto with_type = [](uint8_t type) {
    const protobuf_schema message{{{{1, {"cents", type, 1}}}}, {}};
    return schema{{{.what = schema::kind::text, .detail = "Deposit", .message = message}}}.bytes();
  };
  const auto wide = with_type(3), narrow = with_type(5);  // TYPE_INT64 and TYPE_INT32
  for (const auto use : {conversion::purpose::logged, conversion::purpose::client_reply}) {
    const auto fits = [&](int64_t cents) {
      return conversion::between(wide, narrow, "deposit", use)
          .value()(encode("\x08" + encode(static_cast<uint64_t>(cents))))
          .ok();
    };
    EXPECT_TRUE(fits(INT32_MIN) && fits(INT32_MAX));
    EXPECT_FALSE(fits(INT32_MIN - 1L) || fits(INT32_MAX + 1L));
  }
  EXPECT_FALSE(conversion::check_covers(wide, narrow, "deposit").ok());
}

TEST_F(protobuf_schema_test, a_digest_depends_on_the_entries_of_a_map_and_not_on_their_order) {
  // Not by mutable_fields(): with ThreadSanitizer, a map has another layout than in libprotobuf.
  const auto entry = [](const std::string& key, int value) {
    pb::Struct one;
    EXPECT_TRUE(pb::TextFormat::ParseFromString(
        "fields { key: '" + key + "' value { number_value: " + std::to_string(value) + " } }",
        &one));
    return one.SerializeAsString();
  };
  const auto hash = [](const std::string& bytes) {
    return hash_of_protobuf(*pb::Struct::descriptor(), bytes);
  };
  EXPECT_EQ(hash(entry("a", 1) + entry("b", 2)), hash(entry("b", 2) + entry("a", 1)));
  EXPECT_NE(hash(entry("a", 1) + entry("b", 2)), hash(entry("a", 2) + entry("b", 1)));
  EXPECT_FALSE(schema::parse(description_of<pb::Struct>().schema).value().has_opaque_protobuf());
}

TEST_F(protobuf_schema_test, the_default_of_an_enum_is_a_number_also_where_it_is_not_declared) {
  const auto with = [this](const std::string& values) -> const pb::Descriptor& {
    return deposit("field { name: 'kind' number: 1 type_name: 'Kind' } enum_type { name: 'Kind' " +
                   values + "}");
  };
  const std::string pay = "value { name: 'PAY' number: 1 }";
  EXPECT_EQ(refusal(with(pay), with("value { name: 'UNSET' number: 0 }" + pay)),
            "Deposit: field 1 (kind): its default has changed");
  EXPECT_EQ(refusal(with(pay), with("value { name: 'CREDIT' number: 1 }")), "");
}

TEST_F(protobuf_schema_test, an_extension_counts_as_a_field) {
  const std::string range = "extension_range { start: 100 end: 200 }";
  const auto& newer =
      deposit(range + "extension { name: 'fee' number: 100 type: TYPE_INT64 extendee: 'Deposit' }");
  EXPECT_EQ(refusal(newer, deposit(range), "[Deposit.fee]: 3"),
            "Deposit: field 100 (Deposit.fee) is used, and the reader does not have it");
}

TEST_F(protobuf_schema_test, only_a_state_may_lack_a_required_field) {
  pb::UninterpretedOption::NamePart incomplete;
  EXPECT_FALSE(decode<decltype(incomplete)>(encode(incomplete)));
  EXPECT_TRUE(reader(encode(incomplete), max_state_depth).get_all(incomplete));
}

TEST_F(protobuf_schema_test, a_checksum_has_only_the_known_fields_at_any_depth) {
  const auto known = protobuf_schema::of(deposit(std::string(cents) + parts));
  const auto hash = [&](const char* text) {
    return hash_of_known_fields(
        known, bytes_of(deposit(std::string(cents) + fee + parts), text).substr(1));
  };
  EXPECT_EQ(hash("fee: 1 parts { cents: 5 fee: 2 }"), hash("parts { cents: 5 }"));
  EXPECT_NE(hash("parts { cents: 6 }"), hash("parts { cents: 5 }"));
}

}  // namespace
}  // namespace troupe::codec
