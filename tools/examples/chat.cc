// A chat service over HTTP: each room keeps all its posts as rows (tools/docs/guide/rows.md).
// clang-format off
#include <troupe/actors/entities_on_disk.h>  // for --troupe.entity-store=disk
#include <troupe/actors/reflect.h>

struct line {
  using key = uint64_t;
  uint64_t number = 0;
  std::string author, text;
};

struct [[=troupe::http_api]] room {
  using rows = troupe::types<line>;
  uint64_t last = 0;

  uint64_t post(std::string author, std::string text, troupe::entity_effects<room>& fx) {
    ++last;
    fx.rows<line>().put(last, {last, author, text});
    return last;
  }
  [[=troupe::doc("The posts before a number, or with 0 the newest ones")]]
  std::vector<line> history(uint64_t before, [[=troupe::defaults_to(50)]] uint32_t limit,
                            const troupe::entity_context& context) const {
    return context.rows<line>().scan_backward({.before = before != 0 ? before : last + 1, .limit = limit})
           | std::views::values | std::ranges::to<std::vector>();
  }
  void close_room(troupe::entity_effects<room>& fx) { fx.erase(); }
};

int main(int argc, char** argv) { return troupe::serve<room>(argc, argv); }
