// The list of all messages between nodes. It defines the interface of a node (interfaces.h), the
// names on the wire (node.cc), what a peer_link relays, and what the simulation carries.
//
// A new request needs its structs in messages.h, its header in proto/wire.proto, encode and decode
// in a wire_*.cc, a line at the end of this list and of type_ids.h, and a handler in the server.
// It is sent only once the committed cluster version has it (proto/cluster_version.h).
#pragma once

#include <type_traits>

#include "../../core/messages.h"
#include "../../runtime/compat/signatures.h"
#include "type_ids.h"

namespace troupe {

template <class Request, class Reply>
struct exchange {
  using request = Request;
  using reply = Reply;
  using signature = typename replies_to<Request>::template with<Reply>;
};

template <class... Exchange>
struct exchange_list {
  // Template<signature...>: a typed actor that takes all of the requests.
  template <template <class...> class Template>
  using apply = Template<typename Exchange::signature...>;

  template <class Message>
  static constexpr bool has = (... || (std::is_same_v<Message, typename Exchange::request> ||
                                       std::is_same_v<Message, typename Exchange::reply>));
};

// clang-format off
using exchanges = exchange_list<
    exchange<core::vote_request, core::vote_reply>,
    exchange<core::append_request, core::append_reply>,
    exchange<propose, outcome>,
    exchange<read, outcome>,
    exchange<core::transfer_request, core::transfer_reply>,
    exchange<admin_request, admin_reply>,
    exchange<initialize, done>,
    exchange<hash_log, log_hash>,
    exchange<status_request, status>,
    exchange<fetch_request, fetch_reply>,
    exchange<core::snapshot_request, core::snapshot_reply>,
    exchange<backup_request, backup_reply>>;
// clang-format on

// `committed` is the only message without a request: it comes before the reply to a `propose`.
template <class Message>
inline constexpr bool between_nodes = exchanges::has<Message> || std::is_same_v<Message, committed>;

}  // namespace troupe
