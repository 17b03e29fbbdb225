// Base classes that make an actor exit in the same way under both versions.
#pragma once

#include <atomic>
#include <functional>
#include <utility>

#include "actors/runtime/compat/mail.h"
#include "actors/runtime/compat/strand_scope.h"
#include "caf/scheduled_actor.hpp"

#if TROUPE_CAF_1
#include <algorithm>
#include <deque>
#include <mutex>

#include "caf/detail/behavior_impl.hpp"
#else
#include "caf/detail/private_thread.hpp"
#include "caf/detail/sync_request_bouncer.hpp"
#endif

namespace troupe::compat {

template <class State, class Base>
State& state_of(caf::stateful_actor<State, Base>* self) {
#if TROUPE_CAF_1
  return self->state();
#else
  return self->state;
#endif
}

// Makes the answer to a plain message that its receiver will never take; null: it needs none.
using refusal = std::function<caf::message()>;
using refuser = refusal (*)(const content&);

#if TROUPE_CAF_1

// An actor whose handles may outlive the actor system. CAF would count each message to an exited
// actor in that system. A message with a sender comes from a running actor, and is left to CAF.
template <class Base>
class droppable : public Base {
 public:
  using Base::Base;

  bool enqueue(caf::mailbox_element_ptr mail, context* where) override {
    if (!mail->sender && this->is_terminated()) return false;
    return Base::enqueue(std::move(mail), where);
  }
};

// Calls `on_exit` before those who monitor the actor hear of its exit, as CAF 0.17 does. CAF 1.x
// calls it afterwards, so it must allow a second call. The actor must keep its first behavior.
template <class Base>
class actor_base : public droppable<Base> {
 public:
  using droppable<Base>::droppable;
  ~actor_base() override {
    if (wrapper_ != nullptr) wrapper_->self = nullptr;
  }

  void initialize() override {
    Base::initialize();
    if (!this->has_behavior()) return exit_if_done();
    wrapper_ = new wrapper(this, this->bhvr_stack_.back().as_behavior_impl());
    this->do_become(caf::behavior(caf::behavior::impl_ptr(wrapper_, false)), true);
  }

 protected:
  // The current message goes to the behavior next.
  virtual void on_take() {}
  virtual void before_exit() { this->on_exit(); }

  void on_unreachable() override {
    before_exit();
    Base::on_unreachable();
  }

 private:
  // CAF destroys the behavior of an actor that has quit just before it tells the monitors.
  struct wrapper final : caf::detail::behavior_impl {
    wrapper(actor_base* owner, caf::behavior::impl_ptr wrapped)
        : self(owner), inner(std::move(wrapped)) {}
    ~wrapper() override {
      if (self != nullptr) {
        self->wrapper_ = nullptr;
        self->exit_if_done();
      }
    }
    bool invoke(caf::detail::invoke_result_visitor& visitor, caf::message& m) override {
      self->on_take();
      return inner->invoke(visitor, m);
    }

    actor_base* self;
    caf::behavior::impl_ptr inner;
  };

  void exit_if_done() {
    if (!this->alive()) before_exit();
  }

  wrapper* wrapper_ = nullptr;
};

// Also answers the plain messages that `Refuse` knows, if the actor exits before it takes them, or
// has exited. CAF does that only for requests.
template <class Base, refuser Refuse>
class answering : public actor_base<Base> {
 public:
  using actor_base<Base>::actor_base;

  bool enqueue(caf::mailbox_element_ptr mail, context* where) override {
    auto answer = mail->sender && mail->mid.is_async() ? Refuse(mail->content()) : nullptr;
    if (answer) {
      untaken call{mail.get(), mail->sender, std::move(answer)};
      std::unique_lock lock(mutex_);
      if (exited_) {
        lock.unlock();
        call.refuse();
        return false;
      }
      untaken_.push_back(std::move(call));
    }
    return actor_base<Base>::enqueue(std::move(mail), where);
  }

 protected:
  void on_take() override {
    const auto* mail = this->current_mailbox_element();
    if (!mail->sender || !mail->mid.is_async() || !Refuse(mail->content())) return;
    const std::lock_guard lock(mutex_);
    const auto it = std::ranges::find(untaken_, mail, &untaken::mail);
    if (it != untaken_.end()) untaken_.erase(it);
  }

  void before_exit() override {
    this->on_exit();
    refuse_all();
  }
  void on_cleanup(const caf::error& reason) override {
    refuse_all();
    Base::on_cleanup(reason);
  }

 private:
  // CAF 1.x destroys the messages of a closed mailbox without any hook, so they are listed here.
  struct untaken {
    void refuse() const {
      compat::enqueue(sender, nullptr, caf::make_message_id(), answer(), nullptr);
    }

    const caf::mailbox_element* mail;
    caf::strong_actor_ptr sender;
    refusal answer;
  };

  void refuse_all() {
    std::unique_lock lock(mutex_);
    exited_ = true;
    const auto left = std::exchange(untaken_, {});
    lock.unlock();
    for (const auto& call : left) call.refuse();
  }

  std::mutex mutex_;
  std::deque<untaken> untaken_;
  bool exited_ = false;
};

// Null unless runtime::run_quick_actors_in_loop was called.
context* loop_for_quick_actors(caf::actor_system& system);

// An actor that may run in the thread of the sockets. The event loop keeps those that say that they
// are brokers.
template <class Base>
class quick : public Base {
 public:
  using Base::Base;

  bool enqueue(caf::mailbox_element_ptr mail, context* where) override {
    return Base::enqueue(std::move(mail), loop_ != nullptr ? loop_ : where);
  }
  void launch(context* where, bool lazy, bool hide) override {
    Base::launch(loop_ != nullptr ? loop_ : where, lazy, hide);
  }
  caf::resumable::subtype_t subtype() const noexcept override {
    return loop_ != nullptr ? caf::resumable::io_actor : Base::subtype();
  }

 private:
  context* const loop_ = loop_for_quick_actors(this->home_system());
};

#else

// An actor that may exit because its last handle is dropped, on any thread.
//
// That may be the thread of the clock, which has a handle for each timer. CAF would then ask the
// clock to cancel the actor's timeouts, through a queue of 64 that only this thread reads. If it is
// full, the clock waits for itself, and soon each actor that sets a timer waits too. An actor
// without handles has no timeouts, so this does the rest of CAF's cleanup and leaves that out.
template <class Base>
class droppable : public Base {
 public:
  using Base::Base;

  void on_destroy() override {
    if (this->getf(Base::is_cleaned_up_flag)) return;
    this->on_exit();
    if (this->private_thread_ != nullptr) this->private_thread_->shutdown();
    const caf::detail::sync_request_bouncer refuse(caf::exit_reason::unreachable);
    for (const auto& skipped : this->get_normal_queue().cache()) refuse(skipped);
    this->unregister_from_system();
    // NOLINTNEXTLINE(bugprone-parent-virtual-call): the classes in between would call the clock
    this->caf::monitorable_actor::cleanup(caf::exit_reason::unreachable, nullptr);
  }
};

template <class Base>
using actor_base = droppable<Base>;

// Sends the refusal when it is destroyed. Whoever answers or delegates a message takes its sender.
class answered_mail final : public caf::mailbox_element {
 public:
  answered_mail(caf::mailbox_element_ptr mail, refusal answer)
      : mailbox_element(std::move(mail->sender), mail->mid, std::move(mail->stages)),
        mail_(std::move(mail)),
        answer_(std::move(answer)) {}
  ~answered_mail() override {
    if (sender) enqueue(sender, nullptr, caf::make_message_id(), answer_(), nullptr);
  }

  compat::content& content() override { return mail_->content(); }
  const compat::content& content() const override { return std::as_const(*mail_).content(); }
  caf::message move_content_to_message() override { return mail_->move_content_to_message(); }
  caf::message copy_content_to_message() const override { return mail_->copy_content_to_message(); }

 private:
  caf::mailbox_element_ptr mail_;
  refusal answer_;
};

template <class Base, refuser Refuse>
class answering : public droppable<Base> {
 public:
  using droppable<Base>::droppable;
  using Base::enqueue;

  void enqueue(caf::mailbox_element_ptr mail, context* where) override {
    auto answer = mail->sender && mail->mid.is_async() ? Refuse(mail->content()) : nullptr;
    if (answer)
      mail = caf::mailbox_element_ptr(new answered_mail(std::move(mail), std::move(answer)));
    Base::enqueue(std::move(mail), where);
  }
};

// By this base class the tuned scheduler knows an actor that may run in an event loop.
struct quick_actor {
  std::atomic<size_t> strand = strand_scope::current();  // changes only while the actor runs
};

template <class Base>
class quick : public Base, public quick_actor {
 public:
  using Base::Base;

  caf::resumable::resume_result resume(context* where, size_t max_messages) override {
    const strand_scope scope(strand);
    return Base::resume(where, max_messages);
  }
};

#endif

using event_actor = droppable<caf::event_based_actor>;

}  // namespace troupe::compat
