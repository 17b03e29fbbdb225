// Asio's event loop and Beast's parser. Both are only headers, so programs link no further library.
//
// A program may use another version of Boost, and the linker would mix the inline functions of the
// two. So this copy has a namespace of its own.
#pragma once

// Beast 1.74 asserts wrongly when the last chunk of a body arrives in pieces.
#define BOOST_DISABLE_ASSERTS

// These have the word `boost` in computed includes.
#include <boost/config.hpp>
#include <boost/utility/result_of.hpp>

namespace troupe_boost {
using namespace ::boost;
}

#define BOOST_ASIO_DISABLE_BOOST_DATE_TIME
#define BOOST_ASIO_DISABLE_CO_AWAIT
// Asio declares these outside the namespace `boost`.
#define boost_asio_detail_posix_thread_function troupe_boost_thread_function
#define boost_asio_prefer_fn troupe_boost_prefer_fn
#define boost troupe_boost
#include <boost/asio/dispatch.hpp>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/write.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>
#undef boost

namespace troupe::http {

namespace asio = troupe_boost::asio;
namespace beast = troupe_boost::beast::http;
using troupe_boost::system::error_code;
using tcp_socket = asio::basic_stream_socket<asio::ip::tcp, asio::io_context::executor_type>;

}  // namespace troupe::http
