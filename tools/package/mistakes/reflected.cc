// Each struct is refused with one error. The sentence above it is a part of that error.
// clang-format off
#include <troupe/actors/reflect.h>

// refused: `generic::add` is a template
struct generic { int add(auto n) { return n; } };
// refused: `twice::add` is overloaded
struct twice { void add(int n); void add(std::string n); };
// refused: `defaulted::add` has the parameter `n`, which has a default
struct defaulted { void add(int n = 1); };
// refused: `unnamed::add` needs a name for each parameter
struct unnamed { void add(int); };
// refused: `output::get` has the parameter `into`, which could not change
struct output { void get(int& into); };
// refused: `borrower::set` has the parameter `text`, which only points
struct borrower { void set(const char* text); };
// refused: `backwards::add` must take its effects or context last
struct backwards { void add(troupe::entity_effects<backwards>& fx, int n); };
// refused: `hidden::add` is private or static
struct hidden { private: [[=troupe::http_api]] void add(int n); };
// refused: `exposed::tick` is the handler of a timer
struct exposed { [[=troupe::http_api, =troupe::timer_handler]] void tick(); };
struct ticking { [[=troupe::timer_handler]] void tick(); };
// refused: `heir::tick` hides the handler of a timer
struct heir : ticking { void tick(); };
// refused: `pointing::next` only points
struct pointing { int* next = nullptr; void touch() {} };
// refused: `packed::flags` is a bit-field
struct packed { int flags : 3 = 0; void touch() {} };
// refused: `fixed::limit` is a reference or `const`
struct fixed { const int limit = 3; void touch() {} };

// refused: `stateful::send` runs on many threads
struct stateful { void send() {} };
struct sender { using workers = troupe::types<stateful>; void touch() {} };

// After an error in a template, g++ leaves out what that template uses.
template <class... Es>
int serve(auto... workers) { return troupe::serve<Es...>(0, nullptr, workers...); }

int main() {
  return serve<generic, twice, defaulted, unnamed, output, borrower, backwards, hidden, exposed,
               heir>() + serve<pointing, packed, fixed, sender>(stateful{});
}
