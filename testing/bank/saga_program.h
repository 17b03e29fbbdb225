// The program of sagas.h: a workflow that draws its steps from its input.
#pragma once

#include <chrono>
#include <set>
#include <stdexcept>
#include <string>
#include <vector>

#include "actors/entities.h"
#include "actors/entities/workflows/run_limits.h"
#include "actors/workflow.h"
#include "testing/simulator/cluster/dice.h"

namespace sagas {

using limits = troupe::entity_detail::run_limits;

// What a call or a task does, or undoes.
struct act {
  using result = std::string;
  enum class kind : uint8_t { owned, detached, undo };
  std::string run;
  uint32_t number = 0;
  kind what = kind::owned;
  bool fails = false;
  uint32_t answer_bytes = 0;
  friend auto inspect(auto& f, act& a) {
    return TROUPE_FIELDS(f, a.run, a.number, a.what, a.fails, a.answer_bytes);
  }
};
struct view {};
struct forget {};
struct note {
  std::string text;
  friend auto inspect(auto& f, note& n) { return TROUPE_FIELDS(f, n.text); }
};

// The acts of one run: of its calls as an entity, and of its tasks at the worker.
struct record {
  static constexpr size_t shard_count = 2;
  using messages = troupe::types<act, view, forget>;
  std::set<uint32_t> standing, undone;
  bool has_late_act = false;

  void add(const act& a) {
    if (a.what == act::kind::undo) {
      standing.erase(a.number);
      undone.insert(a.number);
    } else if (a.what == act::kind::owned) {
      has_late_act |= undone.contains(a.number);
      standing.insert(a.number);
    }
  }
  std::string on(const act& a, troupe::entity_effects<record>& fx) {
    if (a.fails || (a.what == act::kind::undo && fx.now().value % 8 == 0))
      throw std::runtime_error("as asked");
    add(a);
    return std::string(a.answer_bytes, 'a');  // NOLINT(*-braced-init-list): two characters
  }
  void on(const forget& /*m*/) { *this = {}; }
  record on(const view& /*m*/) const { return *this; }
  friend auto inspect(auto& f, record& r) {
    return TROUPE_FIELDS(f, r.standing, r.undone, r.has_late_act);
  }
};

// Mostly small, and else around one of the bounds at which a value is stored in another way or
// refused.
inline uint32_t draw_size(troupe::sim::dice& chance) {
  const size_t bound = chance.chance(0.01) ? limits::value_bytes : chance.chance(0.5) ? 256 : 1024;
  return chance.chance(0.7) ? 0 : bound - 6 + chance.below(8);
}

struct saga {
  static constexpr size_t shard_count = 2;
  static constexpr std::chrono::years result_retention{100};  // beyond any jump of a clock
  using messages = troupe::types<note>;
  using tasks = troupe::types<act>;
  uint64_t seed = 0;
  uint32_t depth = 0;
  std::string padding = {};

  std::string run(troupe::flow<saga>& w) const;
  friend auto inspect(auto& f, saga& s) { return TROUPE_FIELDS(f, s.seed, s.depth, s.padding); }
};

// Each step that it does not detach has an undo step.
class author {
 public:
  author(troupe::flow<saga>& w, const saga& input)
      : w_(w), chance_(input.seed), depth_(input.depth) {}

  std::string write() {
    // So many steps give the function a thread, and the journal rows.
    for (int left = chance_.chance(0.3) ? 70 : 0; left > 0; --left) w_.now("padding");
    for (auto left = 1 + chance_.below(4); left > 0; --left) {
      try {
        add_part();
      } catch (const std::exception&) {
        if (chance_.chance(0.5)) throw;
      } catch (const troupe::workflow_cancelled&) {
        if (chance_.chance(0.8)) throw;
      }
    }
    if (chance_.chance(0.2)) throw std::runtime_error("as asked");
    return std::string(draw_size(chance_), 'r');  // NOLINT(*-braced-init-list): two characters
  }

 private:
  using step = troupe::step<std::string>;

  std::chrono::milliseconds draw_delay() { return std::chrono::milliseconds(chance_.below(80)); }

  step begin(act::kind what = act::kind::owned) {
    const auto key = w_.key();
    const act a{key, ++last_number_, what, chance_.chance(0.1), draw_size(chance_)};
    if (depth_ < 2 && what == act::kind::owned && chance_.chance(0.15))
      return w_.start("child", key + "/" + std::to_string(a.number),
                      saga{chance_.any(), depth_ + 1, std::string(a.answer_bytes, 'i')});
    const bool is_task = chance_.chance(0.5), names_undo_first = chance_.chance(0.5);
    const auto name_undo = [&] {
      const act undo{key, a.number, act::kind::undo};
      if (is_task)
        w_.on_undo().run("undo", undo);
      else
        w_.on_undo().call<record>("undo", key, undo);
    };
    if (names_undo_first && what == act::kind::owned) name_undo();
    const auto begun = is_task ? w_.run("task", a) : w_.call<record>("call", key, a);
    if (!names_undo_first && what == act::kind::owned) name_undo();
    return begun;
  }

  void add_part() {
    switch (chance_.below(9)) {
      case 0:
        begin();
        break;
      case 1:
        begin(act::kind::detached).detach();
        break;
      case 2: {
        const auto racer = begin();
        if (w_.first_of(racer, w_.timer("deadline", draw_delay())) == 1 && chance_.chance(0.5))
          throw std::runtime_error("as asked");
        break;
      }
      case 3:
        w_.all_of(std::vector{begin(), begin(), begin()});
        break;
      case 4:
        w_.receive<note>("note", draw_delay()).get();
        break;
      case 5:
        w_.undo();
        break;
      case 6:
        begin().cancel();
        break;
      default:
        begin().get();
    }
  }

  troupe::flow<saga>& w_;
  troupe::sim::dice chance_;
  const uint32_t depth_;
  uint32_t last_number_ = 0;
};

inline std::string saga::run(troupe::flow<saga>& w) const { return author(w, *this).write(); }

}  // namespace sagas

TROUPE_MESSAGE_TYPES(470, sagas::act, sagas::view, sagas::note, sagas::record, sagas::saga,
                     sagas::forget);
