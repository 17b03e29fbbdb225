#include "tools/node/lua/sandbox.h"

#include <pthread.h>

#include <algorithm>
#include <ctime>

namespace troupe::lua {
namespace {

// A script's recursion takes so much of the native stack, but leaves the reserve for what does not
// check: a command, a library function, an error that unwinds, or the parser within one piece.
constexpr size_t min_stack = 32 << 10, max_stack = 1 << 20, stack_reserve = 128 << 10;
constexpr size_t large_block = 1 << 20;
constexpr size_t most_kept = 16 << 20;
// Our header and the allocator's.
constexpr size_t block_overhead = 32;

size_t cost_of(size_t size) { return size == 0 ? 0 : size + block_overhead; }

// It advances every few milliseconds, and is far cheaper to read than steady_clock.
std::chrono::nanoseconds coarse_time() {
  timespec now{};
  ::clock_gettime(CLOCK_MONOTONIC_COARSE, &now);
  return std::chrono::seconds(now.tv_sec) + std::chrono::nanoseconds(now.tv_nsec);
}

uintptr_t stack_position() { return reinterpret_cast<uintptr_t>(__builtin_frame_address(0)); }

// The lowest address of this thread's stack; 0 if the system does not tell.
uintptr_t find_end_of_stack() {
  pthread_attr_t attributes;
  if (::pthread_getattr_np(::pthread_self(), &attributes) != 0) return 0;
  void* end = nullptr;
  size_t size = 0;
  ::pthread_attr_getstack(&attributes, &end, &size);
  ::pthread_attr_destroy(&attributes);
  return reinterpret_cast<uintptr_t>(end);
}

size_t free_stack() {
  thread_local const uintptr_t end = find_end_of_stack();
  return stack_position() - end;
}

}  // namespace

sandbox::~sandbox() {
  for (block* b = blocks_.next; b != &blocks_;) {
    block* next = b->next;
    allocator_(heap_, b, sizeof(block), 0);
    b = next;
  }
  if (lender_ != nullptr) lua_close(lender_);
}

sandbox& sandbox::of(lua_State* lua) {
  void* self = nullptr;
  lua_getallocf(lua, &self);
  return *static_cast<sandbox*>(self);
}

const char* sandbox::enter(absl::FunctionRef<void(lua_State*)> body) {
  body_ = &body;
  used_before_ = used_;
  collect_at_ = limits_.memory / 4;
  deadline_ = coarse_time() + limits_.time;
  const size_t stack = free_stack();
  if (stack < stack_reserve + min_stack) return stack_too_small;
  stack_limit_ = stack_position() - std::min(stack - stack_reserve, max_stack);
  if (setjmp(exit_) != 0) return ended_;
  if (lua_ == nullptr && !open()) return out_of_memory;
  const auto run_body = [](lua_State* lua) {
    lua_settop(lua, 0);
    (*of(lua).body_)(lua);
    return 0;
  };
  return lua_cpcall(lua_, run_body, nullptr) == 0 ? nullptr : out_of_memory;
}

bool sandbox::open() {
  lender_ = luaL_newstate();
  if (lender_ == nullptr) return false;
  allocator_ = lua_getallocf(lender_, &heap_);
  // Only the library `jit` switches the compiler on, and it is never opened.
  lua_ = lua_newstate(allocate, this);
  pace();
  return lua_ != nullptr;
}

void sandbox::end(const char* why) {
  ended_ = why;
  std::longjmp(exit_, 1);
}

void sandbox::check_time() {
  steps_ = 0;
  if (coarse_time() >= deadline_) end(out_of_time);
}

bool sandbox::has_stack() const { return stack_position() >= stack_limit_; }

void sandbox::check_depth() {
  if (!has_stack()) luaL_error(lua_, "C stack overflow");
}

void sandbox::check_status(int status) {
  if (status == LUA_ERRMEM) end(out_of_memory);
}

void sandbox::collect_garbage() {
  lua_gc(lua_, LUA_GCCOLLECT, 0);
  const size_t room = limits_.memory - std::min(grown(), limits_.memory);
  collect_at_ = grown() + std::max(room / 4, limits_.memory / 32);
  collection_due_ = false;
  pace();
  check_time();
}

bool sandbox::bloated() const { return has_large_block_ || used_ > most_kept; }

// One instruction can take as long as its operands are large.
void sandbox::pace() {
  if (lua_ == nullptr) return;
  const int instructions = has_large_block_ ? 4 : 128;
  lua_sethook(lua_, on_count, LUA_MASKCOUNT, collection_due_ ? 1 : instructions);
}

void sandbox::on_count(lua_State* lua, lua_Debug* /*event*/) {
  sandbox& box = of(lua);
  if (box.collection_due_) box.collect_garbage();
  box.check_time();
}

// Lua's own collector falls far behind a script that makes long strings, and an allocator must not
// collect. So it asks the hook to, before garbage fills the limit.
void sandbox::account(size_t old_size, size_t size) {
  used_ = used_ - cost_of(old_size) + cost_of(size);
  if (size <= old_size) return;
  if (grown() > limits_.memory) end(out_of_memory);
  const bool first_large = size >= large_block && !has_large_block_;
  const bool newly_due = grown() > collect_at_ && !collection_due_;
  has_large_block_ |= first_large;
  collection_due_ |= newly_due;
  if (first_large || newly_due) pace();
}

void* sandbox::allocate(void* self, void* old, size_t old_size, size_t size) {
  sandbox& box = *static_cast<sandbox*>(self);
  box.account(old_size, size);
  block* b = old == nullptr ? nullptr : static_cast<block*>(old) - 1;
  const block links = b == nullptr ? block{&box.blocks_, box.blocks_.next} : *b;
  if (size == 0) {
    links.previous->next = links.next;
    links.next->previous = links.previous;
    box.allocator_(box.heap_, b, sizeof(block) + old_size, 0);
    return nullptr;
  }
  auto* moved = static_cast<block*>(box.allocator_(
      box.heap_, b, b == nullptr ? 0 : sizeof(block) + old_size, sizeof(block) + size));
  if (moved == nullptr) box.end(out_of_memory);
  *moved = links;
  links.previous->next = links.next->previous = moved;
  return moved + 1;
}

}  // namespace troupe::lua
