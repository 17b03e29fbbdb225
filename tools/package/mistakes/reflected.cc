// Each struct is refused with one error. The sentence above it is a part of that error.
// clang-format off
#include <troupe/actors/reflect.h>
#include <troupe/actors/workflow.h>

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
// refused: `exposed::tick` has an annotation that is not for a method
struct exposed { [[=troupe::is_required]] void tick(); };
struct note {};
// refused: `noted::on` has an annotation that has no effect
struct noted { [[=troupe::since_version(2)]] void on(const note&); };
// refused: `limited` serves all its messages
struct [[=troupe::http_api]] limited { using public_messages = troupe::types<note>; void on(const note&) {} };
// refused: `echo::on` must write `\^\^ping` without
struct echo { void ping(); void on(const troupe::response_to<^^echo::ping>&); };
struct ticking { [[=troupe::timer_handler]] void tick(); };
// refused: `heir::tick` hides the handler of a timer
struct heir : ticking { void tick(); };
// refused: `pointing::next` only points
struct pointing { int* next = nullptr; void touch() {} };
// refused: `packed::flags` is a bit-field
struct packed { int flags : 3 = 0; void touch() {} };
// refused: `fixed::limit` is a reference or `const`
struct fixed { const int limit = 3; void touch() {} };
// refused: `owning::next` has the type `std::shared_ptr<int>`, which Troupe cannot store
struct owning { std::shared_ptr<int> next; void touch() {} };
class opaque { int n = 0; };
// refused: `taker::take` has the parameter `x`, which has the type `opaque`.*stored_class
struct taker { void take(opaque x) {} };

// refused: `bell::ring` needs .*timer_handler
struct bell { void ring() {} void set(troupe::entity_effects<bell>& fx) { fx.after(std::chrono::seconds(1)).ring(); } };
// refused: `shy::tell` is private
struct shy { void ask(troupe::entity_effects<shy>& fx) { fx.call("k").tell(); } private: void tell() {} };
// refused: `sum::add` takes `.int n.`
struct sum { void add(int n) {} void ask(troupe::entity_effects<sum>& fx) { fx.call("k").add("one", 2); } };
// refused: `stranger::help` is no task here
struct stranger { void help() const {} };
struct boss { void ask(troupe::entity_effects<boss>& fx) { fx.run<stranger>().help(); } };
// refused: `absent::work` is a task, so pass `serve` exactly one
struct absent { void work() const {} };
struct employer { using workers = troupe::types<absent>; void touch() {} };
// refused: `signalled::confirm` is a message of a workflow, so it must be `const`
struct signalled { void confirm() {} void run(troupe::flow<signalled>& w) const { w.receive<^^confirm>(std::chrono::days(1)).get(); } };

// refused: `stateful::send` runs on many threads
struct stateful { void send() {} };
struct sender { using workers = troupe::types<stateful>; void touch() {} };

// After an error in a template, g++ leaves out what that template uses.
template <class... Es>
int serve(auto... workers) { return troupe::serve<Es...>(0, nullptr, workers...); }

int main() {
  return serve<generic, twice, defaulted, unnamed, output, borrower, backwards, hidden, exposed,
               echo, heir, noted, limited>() + serve<pointing, packed, fixed, owning, taker, sender>(stateful{}) +
         serve<employer>() + serve<troupe::workflow<signalled>>();
}
