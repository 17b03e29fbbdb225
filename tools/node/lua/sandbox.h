// A Lua state whose time, memory and native stack are limited.
//
// A limit does not raise a Lua error: it leaves by longjmp, and the state is never touched again.
// So no script can catch it, and LuaJIT never sees a refused allocation, after which it may write
// its error message over a live frame. The price is one rule for all code that runs inside:
// NO OBJECT WITH A DESTRUCTOR LIVES ON THE STACK during a call of Lua or of the sandbox.
#pragma once

#include <chrono>
#include <csetjmp>
#include <cstddef>
#include <cstdint>
#include <luajit-2.1/lua.hpp>

#include <absl/functional/function_ref.h>

#include "tools/node/lua/interpreter.h"

namespace troupe::lua {

inline constexpr const char* out_of_time = "ERR Script exceeded the time limit";
inline constexpr const char* out_of_memory = "ERR Script exceeded the memory limit";
inline constexpr const char* reply_too_long = "ERR Script exceeded the reply size limit";
inline constexpr const char* stack_too_small =
    "ERR Scripts need a larger stack than the threads of this node have; raise `ulimit -s`";
inline constexpr const char* ended_by_handler = "ERR Script was aborted";

class sandbox {
 public:
  explicit sandbox(const limits& l) : limits_(l) {}
  sandbox(const sandbox&) = delete;
  sandbox& operator=(const sandbox&) = delete;
  ~sandbox();

  static sandbox& of(lua_State* lua);

  // Runs `body` with fresh limits. Returns null, or why it was ended; then the sandbox can only be
  // destroyed.
  const char* enter(absl::FunctionRef<void(lua_State*)> body);
  [[noreturn]] void end(const char* why);

  void check_time();
  // For loops that run no Lua instructions. A step is about as much work as reading a byte.
  void spend(size_t steps) {
    steps_ += steps;
    if (steps_ > steps_per_check) check_time();
  }
  // For functions that may recurse: whether the native stack has room for another level.
  bool has_stack() const;
  // Raises a Lua error if it has not.
  void check_depth();
  // Ends the script if this result of lua_pcall says that it asked for more than Lua can address.
  void check_status(int status);
  void collect_garbage();

  const limits& allowed() const { return limits_; }
  // How much the heap has grown since `enter`.
  size_t grown() const { return used_ > used_before_ ? used_ - used_before_ : 0; }
  // Whether it holds so much that the next call should get a new sandbox.
  bool bloated() const;

 private:
  static constexpr size_t steps_per_check = 16384;

  // Precedes each allocation, so that all can be freed without Lua's help.
  struct block {
    block* previous;
    block* next;
  };

  static void* allocate(void* self, void* old, size_t old_size, size_t size);
  static void on_count(lua_State* lua, lua_Debug* event);
  bool open();
  void account(size_t old_size, size_t size);
  void pace();

  limits limits_;
  // An empty state, which only lends LuaJIT's own allocator. LuaJIT needs addresses below 2^47,
  // and those of malloc are higher on arm64.
  lua_State* lender_ = nullptr;
  lua_Alloc allocator_ = nullptr;
  void* heap_ = nullptr;
  lua_State* lua_ = nullptr;
  block blocks_{&blocks_, &blocks_};
  size_t used_ = 0;
  size_t used_before_ = 0;
  size_t collect_at_ = 0;  // of grown()
  bool collection_due_ = false;
  bool has_large_block_ = false;
  size_t steps_ = 0;
  std::chrono::nanoseconds deadline_{};
  uintptr_t stack_limit_ = 0;  // the lowest address to which a script may recurse
  const absl::FunctionRef<void(lua_State*)>* body_ = nullptr;
  const char* ended_ = nullptr;
  std::jmp_buf exit_{};
};

}  // namespace troupe::lua
