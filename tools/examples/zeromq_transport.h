// A transport over ZeroMQ. Addresses are its endpoints: ipc:///run/node-1, or tcp://10.0.0.1:7301.
#pragma once

#include <zmq.h>

#include <map>
#include <mutex>
#include <thread>

#include <troupe/actors/transport.h>

class zeromq_transport final : public troupe::transport {
 public:
  zeromq_transport() = default;
  zeromq_transport(const zeromq_transport&) = delete;
  zeromq_transport& operator=(const zeromq_transport&) = delete;
  ~zeromq_transport() override {
    zmq_ctx_shutdown(context_);  // which ends the loop of the reader
    if (reader_.joinable()) reader_.join();
    zmq_close(in_);
    for (const auto& [to, socket] : out_) zmq_close(socket);
    zmq_ctx_term(context_);
  }

  absl::Status listen(const std::string& address,
                      std::function<void(std::string)> receiver) override {
    if (zmq_bind(in_, address.c_str()) != 0)
      return absl::UnavailableError(zmq_strerror(zmq_errno()));
    reader_ = std::thread([this, receiver] {
      zmq_msg_t m;
      zmq_msg_init(&m);
      while (zmq_msg_recv(&m, in_, 0) >= 0 || zmq_errno() == EINTR)
        receiver({static_cast<const char*>(zmq_msg_data(&m)), zmq_msg_size(&m)});
      zmq_msg_close(&m);
    });
    return absl::OkStatus();
  }

  // ZeroMQ connects and reconnects in the background. Meanwhile, and beyond its queue, messages are
  // dropped.
  void send(const std::string& address, lane over, std::string message) override {
    const std::lock_guard lock(mutex_);
    auto& socket = out_[{address, over}];
    if (socket == nullptr) zmq_connect(socket = open(ZMQ_PUSH), address.c_str());
    zmq_send(socket, message.data(), message.size(), ZMQ_DONTWAIT);
  }

 private:
  void* open(int type) {
    void* socket = zmq_socket(context_, type);
    const int no_linger = 0, only_when_connected = 1;
    const int64_t max_size = max_message_bytes;
    zmq_setsockopt(socket, ZMQ_LINGER, &no_linger, sizeof no_linger);
    zmq_setsockopt(socket, ZMQ_IMMEDIATE, &only_when_connected, sizeof only_when_connected);
    zmq_setsockopt(socket, ZMQ_MAXMSGSIZE, &max_size, sizeof max_size);
    return socket;
  }

  void* context_ = zmq_ctx_new();
  void* in_ = open(ZMQ_PULL);
  std::thread reader_;
  std::mutex mutex_;
  std::map<std::pair<std::string, lane>, void*> out_;
};
