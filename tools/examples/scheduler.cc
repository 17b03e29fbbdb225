// A replicated job scheduler, with the flags of bank.cc. The line "backup 500" submits a job that
// is due in 500 ms.
//
// A timer in log time puts the job into a queue. One dispatcher in the whole cluster runs the jobs
// of that queue; it is fenced off when a newer one has taken a job. Finished jobs are announced as
// outputs.
#include <deque>
#include <iostream>

#include <troupe/actors/replicated.h>

using namespace std::chrono_literals;

struct submit {
  std::string job;
  uint32_t delay_ms = 0;
};
struct job_due {
  std::string job;
};
struct next_job {};
struct finish {
  std::string job;
  uint64_t fencing_token = 0;
};
struct finished {
  std::string job;
};

struct schedule {
  using messages = troupe::types<submit, next_job, finish>;
  using timers = troupe::types<job_due>;
  using outputs = troupe::types<finished>;

  std::deque<std::string> due;
  uint64_t newest_token = 0;

  void on(const submit& m, troupe::effects<schedule>& fx) {
    fx.after(std::chrono::milliseconds(m.delay_ms), job_due{m.job});
  }
  void on(const job_due& m) { due.push_back(m.job); }
  std::string on(const next_job& /*m*/) const { return due.empty() ? "" : due.front(); }
  void on(const finish& m, troupe::effects<schedule>& fx) {
    if (m.fencing_token < newest_token || due.empty() || due.front() != m.job) return;
    newest_token = m.fencing_token;
    due.pop_front();
    fx.send(finished{m.job});
  }
};

auto inspect(auto& f, submit& m) { return troupe::fields(f, m.job, m.delay_ms); }
auto inspect(auto& f, job_due& m) { return troupe::fields(f, m.job); }
auto inspect(auto& f, next_job& /*m*/) { return troupe::fields(f); }
auto inspect(auto& f, finish& m) { return troupe::fields(f, m.job, m.fencing_token); }
auto inspect(auto& f, finished& m) { return troupe::fields(f, m.job); }
auto inspect(auto& f, schedule& s) { return troupe::fields(f, s.due, s.newest_token); }
TROUPE_MESSAGE_TYPES(200, submit, next_job, finish, finished);

namespace {

// Each line begins with the machine's steady time, so that those of several processes can be
// merged.
void print(const std::string& text) {
  const auto now = std::chrono::steady_clock::now().time_since_epoch();
  std::cout << std::to_string(now / 1us) + " " + text + "\n" << std::flush;
}

caf::behavior dispatcher(caf::event_based_actor* self, const troupe::replicated<schedule>& jobs,
                         uint64_t token) {
  const auto by = " by " + std::to_string(token);
  print("start" + by);
  self->attach_functor([by] { print("stop" + by); });
  self->send(self, caf::tick_atom_v);
  const auto later = [self](const caf::error&) {
    self->delayed_send(self, 20ms, caf::tick_atom_v);
  };
  const auto report = [=](const finish& m) {
    // While the disks are full, the job stays in the queue and must not run again and again.
    const auto on_error = [=](const caf::error& e) {
      if (e != troupe::raft_errc::read_only) return later(e);
      self->delayed_send(self, 200ms, m);
    };
    self->request(jobs, caf::infinite, m)
        .then([self] { self->send(self, caf::tick_atom_v); }, on_error);
  };
  const auto run = [=](const std::string& job) {
    if (job.empty()) return later({});
    print("run " + job + by);
    report({job, token});
  };
  return {[=](caf::tick_atom) { self->request(jobs, caf::infinite, next_job{}).then(run, later); },
          [=](const finish& m) { report(m); }};
}

caf::behavior announcer() {
  return {[](uint64_t id, const finished& m) {
    print("finished " + m.job + " as " + std::to_string(id));
  }};
}

void read_lines(const troupe::replicated<schedule>& jobs) {
  const caf::scoped_actor self(jobs.home_system());
  for (submit m; std::cin >> m.job >> m.delay_ms;)
    self->request(jobs, caf::infinite, m)
        .receive([&] { print("submitted " + m.job); },
                 [&](const caf::error& e) { print("error " + troupe::to_text(e)); });
}

}  // namespace

void caf_main(caf::actor_system& system, const troupe::host_config& /*config*/) {
  const auto receiver = system.spawn<caf::hidden>(announcer);
  const auto jobs = troupe::value_or_exit(troupe::spawn_replicated<schedule>(system, receiver));
  auto node = troupe::node_of(jobs).value();
  node.spawn_while_leading(dispatcher, jobs);
  troupe::run_until_stopped(node, {.console = [&] { read_lines(jobs); }});
}
CAF_MAIN()
