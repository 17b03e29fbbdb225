// A chat service over HTTP: each room keeps all its posts as rows (tools/docs/guide/rows.md).
#include <troupe/actors/entities_on_disk.h>  // for --troupe.entity-store=disk
#include <troupe/actors/entity.h>

struct post {
  std::string author, text;
};
struct history {
  uint64_t before = 0;  // the number of a post; 0: up to the newest
  uint32_t limit = 50;
};
struct close_room {};
struct line {
  using key = uint64_t;
  uint64_t number = 0;
  std::string author, text;
};

struct room {
  using messages = troupe::types<post, history, close_room>;
  using public_messages = messages;
  using rows = troupe::types<line>;
  uint64_t last = 0;

  uint64_t on(const post& m, troupe::entity_effects<room>& fx) {
    ++last;
    fx.rows<line>().put(last, {last, m.author, m.text});
    return last;
  }
  std::vector<line> on(const history& m, const troupe::entity_context& context) const {
    std::vector<line> newest;
    for (auto& [number, found] : context.rows<line>().scan_backward(
             {.before = m.before != 0 ? m.before : last + 1, .limit = m.limit}))
      newest.push_back(std::move(found));
    return newest;
  }
  static void on(const close_room& /*m*/, troupe::entity_effects<room>& fx) { fx.erase(); }
};

auto inspect(auto& f, post& m) { return TROUPE_FIELDS(f, m.author, m.text); }
auto inspect(auto& f, history& m) { return TROUPE_FIELDS(f, m.before, m.limit); }
auto inspect(auto& f, line& l) { return TROUPE_FIELDS(f, l.number, l.author, l.text); }
auto inspect(auto& f, room& r) { return TROUPE_FIELDS(f, r.last); }
TROUPE_MESSAGE_TYPES(200, post, history, close_room, std::vector<line>);  // ids on CAF 1.x

void caf_main(caf::actor_system& system, const troupe::host_config& /*config*/) {
  const auto [host, rooms] = troupe::value_or_exit(troupe::spawn_entities<room>(system));
  troupe::run_until_stopped(host);
}
CAF_MAIN()
