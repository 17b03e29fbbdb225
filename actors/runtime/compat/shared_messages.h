// One implementation of CAF 0.17's message classes for all of the library's message types.
//
// CAF's own classes are templates with about fifty functions for each type, and every file that
// sends a message compiles them again. The specializations here add only a constructor and a
// destructor to a shared base. The rest is in a table that one file defines (operations_for.h).
// CAF 1.x works that way by itself.
#pragma once

#include "version.h"

#if !TROUPE_CAF_1
#include <string>
#include <type_traits>
#include <typeinfo>
#include <utility>

#include <caf/mailbox_element.hpp>
#include <caf/make_message.hpp>
#include <caf/replies_to.hpp>
#include <caf/system_messages.hpp>
#endif

namespace troupe::compat {

struct type_operations;

// Specialize it with a member `operations`, which points to the type's table, before the first
// message of the type is made or handled.
template <class T>
struct shared_type {};

template <class T>
concept shared_message = requires {
  shared_type<T>::operations;
};

#if TROUPE_CAF_1

struct type_operations {};

#else

// What CAF does with a value whose type it does not know.
struct type_operations {
  const std::type_info* type = nullptr;
  caf::message (*copy)(const void* value) = nullptr;
  caf::message (*move)(void* value) = nullptr;
  std::string (*print)(const void* value) = nullptr;
  caf::error (*save)(caf::serializer& sink, void* value) = nullptr;
  caf::error (*load)(caf::deserializer& source, void* value) = nullptr;
};

// A tuple of one value, which it does not own. `Base` is CAF's tuple interface or derives from it.
template <class Base>
class single_value : public Base {
 public:
  single_value(const type_operations* operations, void* value);
  single_value(const single_value&) = delete;
  single_value& operator=(const single_value&) = delete;
  ~single_value() override;

  size_t size() const noexcept final;
  uint32_t type_token() const noexcept final;
  caf::rtti_pair type(size_t position) const noexcept final;
  const void* get(size_t position) const noexcept final;
  void* get_mutable(size_t position) final;
  std::string stringify(size_t position) const final;
  using Base::copy;
  caf::type_erased_value_ptr copy(size_t position) const final;
  caf::error save(size_t position, caf::serializer& sink) const final;
  caf::error load(size_t position, caf::deserializer& source) final;

  caf::message copy_to_message() const { return operations_->copy(value_); }
  caf::message move_to_message() { return operations_->move(value_); }

 private:
  const type_operations* operations_;
  void* value_;
};

class single_value_data : public single_value<caf::detail::message_data> {
 public:
  using single_value::copy;
  using single_value::single_value;
  caf::detail::message_data* copy() const final;
};

class single_value_mail : public caf::mailbox_element {
 public:
  single_value_mail(caf::strong_actor_ptr&& from, caf::message_id id, forwarding_stack&& next,
                    const type_operations* operations, void* value);
  ~single_value_mail() override;

  caf::type_erased_tuple& content() final;
  const caf::type_erased_tuple& content() const final;
  caf::message move_content_to_message() final;
  caf::message copy_content_to_message() const final;

 private:
  single_value<caf::type_erased_tuple> content_;
};

// As CAF writes it into the list of an actor's signatures. `response` may be that of void.
std::string signature_text(const caf::uniform_type_info_map& names, const std::type_info& request,
                           const std::type_info& response);

#endif

}  // namespace troupe::compat

#if !TROUPE_CAF_1

// What caf::make_message creates.
template <troupe::compat::shared_message T>
class caf::detail::tuple_vals<T> final : public troupe::compat::single_value_data {
 public:
  explicit tuple_vals(const T& value)
      : single_value_data(troupe::compat::shared_type<T>::operations, &stored_), stored_(value) {}
  explicit tuple_vals(T&& value)
      : single_value_data(troupe::compat::shared_type<T>::operations, &stored_),
        stored_(std::move(value)) {}

 private:
  T stored_;
};

// What `send` and `request` create.
template <troupe::compat::shared_message T>
class caf::mailbox_element_vals<T> final : public troupe::compat::single_value_mail {
 public:
  template <class Value>
  mailbox_element_vals(strong_actor_ptr&& from, message_id id, forwarding_stack&& next,
                       Value&& value)
      : single_value_mail(std::move(from), id, std::move(next),
                          troupe::compat::shared_type<T>::operations, &stored_),
        stored_(std::forward<Value>(value)) {}

 private:
  T stored_;
};

namespace caf {

// What each class of typed actors calls for each of its signatures.
template <class Signature>
struct typed_mpi_access;
template <troupe::compat::shared_message Request, class Response>
requires(troupe::compat::shared_message<Response> || std::is_void_v<Response>)  //
    struct typed_mpi_access<typed_mpi<detail::type_list<Request>, output_tuple<Response>>> {
  std::string operator()(const uniform_type_info_map& names) const {
    return troupe::compat::signature_text(names, typeid(Request), typeid(Response));
  }
};

// CAF's library uses these too, so they keep its classes. shared_messages.cc instantiates them.
extern template class detail::tuple_vals_impl<detail::message_data, error>;
extern template class detail::tuple_vals_impl<type_erased_tuple, error>;
extern template class detail::tuple_vals_impl<detail::message_data, exit_msg>;
extern template class detail::tuple_vals_impl<type_erased_tuple, exit_msg>;
// Each request has an error for its timeout, and many messages have a string.
extern template class detail::tuple_vals<error>;
extern template class detail::type_erased_value_impl<error>;
extern template class detail::type_erased_value_impl<std::string>;

}  // namespace caf

#endif
