#include "actors/messages/answering.h"

#include <optional>

#include "actors/messages/interfaces.h"

namespace troupe {
namespace {

// Whoever answers or delegates a message takes its sender.
class answered_mail final : public caf::mailbox_element {
 public:
  answered_mail(caf::mailbox_element_ptr mail, request_id id, raft_errc refusal)
      : mailbox_element(std::move(mail->sender), mail->mid, std::move(mail->stages)),
        mail_(std::move(mail)),
        id_(id),
        refusal_(refusal) {}
  ~answered_mail() override {
    if (!sender) return;
    sender->enqueue(nullptr, caf::make_message_id(),
                    caf::make_message(outcome{id_, refusal_, {}, {}, {}}), nullptr);
  }

  caf::type_erased_tuple& content() override { return mail_->content(); }
  const caf::type_erased_tuple& content() const override { return std::as_const(*mail_).content(); }
  caf::message move_content_to_message() override { return mail_->move_content_to_message(); }
  caf::message copy_content_to_message() const override { return mail_->copy_content_to_message(); }

 private:
  caf::mailbox_element_ptr mail_;
  request_id id_;
  raft_errc refusal_;
};

std::optional<request_id> id_of_call(const caf::type_erased_tuple& content) {
  if (content.match_elements<propose>()) return content.get_as<propose>(0).id;
  if (content.match_elements<read>()) return content.get_as<read>(0).id;
  return std::nullopt;
}

}  // namespace

caf::mailbox_element_ptr always_answered(caf::mailbox_element_ptr mail, raft_errc refusal) {
  if (!mail->sender || !mail->mid.is_async()) return mail;
  const auto id = id_of_call(mail->content());
  if (!id) return mail;
  return caf::mailbox_element_ptr(new answered_mail(std::move(mail), *id, refusal));
}

}  // namespace troupe
