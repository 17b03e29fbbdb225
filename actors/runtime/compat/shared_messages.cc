#include "actors/runtime/compat/version.h"

#if !TROUPE_CAF_1

#include <memory>

#include "actors/runtime/compat/shared_messages.h"
#include "caf/type_erased_value.hpp"
#include "caf/uniform_type_info_map.hpp"

template class caf::detail::tuple_vals_impl<caf::detail::message_data, caf::error>;
template class caf::detail::tuple_vals_impl<caf::type_erased_tuple, caf::error>;
template class caf::detail::tuple_vals_impl<caf::detail::message_data, caf::exit_msg>;
template class caf::detail::tuple_vals_impl<caf::type_erased_tuple, caf::exit_msg>;
template class caf::detail::tuple_vals<caf::error>;
template class caf::detail::type_erased_value_impl<caf::error>;
template class caf::detail::type_erased_value_impl<std::string>;

namespace troupe::compat {
namespace {

// The only value of a message, for CAF's functions that take messages apart.
class value_of_message final : public caf::type_erased_value {
 public:
  explicit value_of_message(caf::message m) : message_(std::move(m)) {}

  caf::rtti_pair type() const override { return message_.type(0); }
  const void* get() const override { return message_.get(0); }
  void* get_mutable() override { return message_.get_mutable(0); }
  std::string stringify() const override { return message_.stringify(0); }
  caf::type_erased_value_ptr copy() const override { return message_.copy(0); }
  caf::error save(caf::serializer& sink) const override { return message_.save(0, sink); }
  caf::error load(caf::deserializer& source) override { return message_.load(0, source); }

 private:
  caf::message message_;
};

std::string name_of_type(const caf::uniform_type_info_map& names, const std::type_info& type) {
  if (type == typeid(void)) return "void";
  const auto& name = names.portable_name(0, &type);
  if (name != names.default_type_name()) return name;
  return std::string("<invalid-type[typeid ") + type.name() + "]>";
}

}  // namespace

std::string signature_text(const caf::uniform_type_info_map& names, const std::type_info& request,
                           const std::type_info& response) {
  return "caf::replies_to<" + name_of_type(names, request) + ">::with<" +
         name_of_type(names, response) + ">";
}

template <class Base>
single_value<Base>::single_value(const type_operations* operations, void* value)
    : operations_(operations), value_(value) {}

template <class Base>
single_value<Base>::~single_value() = default;

template <class Base>
size_t single_value<Base>::size() const noexcept {
  return 1;
}

// All types that are not CAF's own have the same token.
template <class Base>
uint32_t single_value<Base>::type_token() const noexcept {
  return caf::make_type_token<type_operations>();
}

template <class Base>
caf::rtti_pair single_value<Base>::type(size_t /*position*/) const noexcept {
  return {0, operations_->type};
}

template <class Base>
const void* single_value<Base>::get(size_t /*position*/) const noexcept {
  return value_;
}

template <class Base>
void* single_value<Base>::get_mutable(size_t /*position*/) {
  return value_;
}

template <class Base>
std::string single_value<Base>::stringify(size_t /*position*/) const {
  return operations_->print(value_);
}

template <class Base>
caf::type_erased_value_ptr single_value<Base>::copy(size_t /*position*/) const {
  return std::make_unique<value_of_message>(copy_to_message());
}

template <class Base>
caf::error single_value<Base>::save(size_t /*position*/, caf::serializer& sink) const {
  return operations_->save(sink, value_);
}

template <class Base>
caf::error single_value<Base>::load(size_t /*position*/, caf::deserializer& source) {
  return operations_->load(source, value_);
}

template class single_value<caf::type_erased_tuple>;
template class single_value<caf::detail::message_data>;

caf::detail::message_data* single_value_data::copy() const {
  auto copied = copy_to_message();
  return copied.vals().release();
}

single_value_mail::single_value_mail(caf::strong_actor_ptr&& from, caf::message_id id,
                                     forwarding_stack&& next, const type_operations* operations,
                                     void* value)
    : mailbox_element(std::move(from), id, std::move(next)), content_(operations, value) {}

single_value_mail::~single_value_mail() = default;

caf::type_erased_tuple& single_value_mail::content() { return content_; }
const caf::type_erased_tuple& single_value_mail::content() const { return content_; }
caf::message single_value_mail::move_content_to_message() { return content_.move_to_message(); }
caf::message single_value_mail::copy_content_to_message() const {
  return content_.copy_to_message();
}

}  // namespace troupe::compat

#endif
