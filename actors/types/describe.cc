#include "actors/types/describe.h"

#include <cxxabi.h>

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "proto/check.h"

namespace troupe {

std::string name_of_type(const std::type_info& type) {
  int status = 0;
  const std::unique_ptr<char, decltype(&std::free)> name(
      abi::__cxa_demangle(type.name(), nullptr, nullptr, &status), &std::free);
  return name ? name.get() : type.name();
}

namespace codec {

// Threads may still use a description while the process exits, so none is destroyed.
const description& describer::describe(void (*add_root)(describer& d)) {
  describer d;
  add_root(d);
  TROUPE_CHECK(!d.schema_.types.empty() && d.open_.empty(), "a schema has a root, and is complete");
  auto* made = new description{d.schema_.bytes(), {}, d.schema_, d.mistake_};
  made->mistake.Update(check_elements(d.schema_));
  for (const auto& field : d.schema_.root().parts) made->initial_fields.push_back(field.initial);
  return *made;
}

uint32_t describer::add_once(const std::type_info& type, void (*add_value)(describer& d)) {
  const auto [known, is_new] = new_values_.emplace(type, schema_.types.size());
  if (is_new) add_value(*this);
  TROUPE_CHECK(known->second < schema_.types.size(), "a type takes its index before its parts do");
  return known->second;
}

// A field's name is what follows the object in its expression ("cents" in "d.cents"), so that the
// parameter of `inspect` may be renamed.
void describer::name_next_fields(std::string_view expressions) {
  std::vector<std::string> names(1);
  int nesting = 0;
  bool has_object = false;
  for (const char c : expressions) {
    nesting += std::string_view("([{").find(c) != std::string_view::npos ? 1 : 0;
    nesting -= std::string_view(")]}").find(c) != std::string_view::npos ? 1 : 0;
    if (c == ',' && nesting == 0) {
      names.emplace_back();
      has_object = false;
    } else if ((c == '.' || c == '>') && !std::exchange(has_object, true)) {
      names.back().clear();
    } else if (!absl::ascii_isspace(c)) {
      names.back() += c;
    }
  }
  open_.back().names.assign(names.rbegin(), names.rend());
  if (expressions.empty()) open_.back().names.clear();
}

declaration& describer::declaration_of(const void* field) { return open_.back().declared[field]; }

uint32_t describer::add_type(kind what, uint64_t size, std::string_view detail) {
  schema_.types.push_back({what, size, std::string(detail)});
  return static_cast<uint32_t>(schema_.types.size() - 1);
}

uint32_t describer::add_part(uint32_t to, uint32_t type, const char* name) {
  schema_.types[to].parts.push_back({.type = type, .name = name});
  return to;
}

uint32_t describer::with_detail(uint32_t index, const char* detail) {
  schema_.types[index].detail += detail;
  return index;
}

uint32_t describer::with_annotations(uint32_t index, bool is_reflected, const char* doc) {
  schema_.types[index].is_reflected = is_reflected;
  schema_.types[index].doc = doc;
  return index;
}

void describer::add_alternative(uint32_t to, uint32_t type, const std::type_info* named_by,
                                std::vector<std::string> (*former_names)()) {
  schema_.types[to].parts.push_back({.type = type,
                                     .name = named_by != nullptr ? name_of_type(*named_by) : "",
                                     .declared = {former_names()}});
}

uint32_t describer::name_values(uint32_t of, const std::type_info& type, enumerators names,
                                std::map<std::string, int64_t> former_names) {
  auto& described = schema_.types[of];
  described.names = std::move(names);
  described.former_names = std::move(former_names);
  described.cpp_name = name_of_type(type);
  return of;
}

void describer::begin_struct(const void* address, size_t size, const std::type_info* type) {
  open_.push_back({add_type(kind::structure), address, size, type});
  if (type != nullptr) schema_.types.back().cpp_name = name_of_type(*type);
}

void describer::add_to_struct(uint32_t type, std::string_view name, const void* at,
                              void (*append_initial)(std::string& out, const void* at)) {
  TROUPE_CHECK(!open_.empty(), "only the `inspect` of a struct shows fields");
  auto& open = open_.back();
  schema::part field{type, 0, std::string(name)};
  append_initial(field.initial, at);
  if (!open.names.empty()) {
    field.name = std::move(open.names.back());
    open.names.pop_back();
  }
  if (auto declared = open.declared.extract(at)) field.declared = std::move(declared.mapped());
  schema_.types[open.index].parts.push_back(std::move(field));
  const auto offset = std::bit_cast<uintptr_t>(at) - std::bit_cast<uintptr_t>(open.begin);
  open.offsets.push_back(offset < open.size ? offset : SIZE_MAX);
}

// The schema records each field's rank in memory, because its offset depends on the machine and the
// standard library.
uint32_t describer::end_struct() {
  const auto done = std::move(open_.back());
  open_.pop_back();
  if (!done.declared.empty())
    note_mistake(*done.type,
                 "`inspect` declares something about a variable that is none of its next fields: "
                 "put the declaration before the call that has the field");
  auto& fields = schema_.types[done.index].parts;
  TROUPE_CHECK(fields.size() == done.offsets.size(), "each field has an offset");
  for (size_t i = 0; i < fields.size(); ++i) {
    const auto is_before = [own = done.offsets[i]](size_t other) { return other < own; };
    if (done.offsets[i] != SIZE_MAX)
      fields[i].rank = 1 + static_cast<uint32_t>(std::ranges::count_if(done.offsets, is_before));
  }
  return done.index;
}

void describer::note_mistake(const std::type_info& in, const char* text) {
  mistake_.Update(absl::InvalidArgumentError(absl::StrCat(name_of_type(in), ": ", text)));
}

std::string describer::unit_of(const char* what, intmax_t numerator, intmax_t denominator) {
  return absl::StrCat(what, " in ", numerator, "/", denominator, " s");
}

}  // namespace codec
}  // namespace troupe
