// Writes into every story what the nodes do now: bazel run //testing/stories:rewrite
#include <cstdlib>
#include <fstream>
#include <iostream>

#include "testing/stories/library.h"
#include "testing/stories/player.h"

int main() {
  using namespace troupe::sim::story;
  const char* workspace = std::getenv("BUILD_WORKSPACE_DIRECTORY");
  if (workspace == nullptr) {
    std::cerr << "start it with bazel run\n";
    return 1;
  }
  bool ok = true;
  for (const auto& file : stories_in(std::filesystem::path(workspace) / "testing/stories")) {
    const auto before = text_in(file);
    const auto after = play(before, /*seed=*/1);
    if (!after.ok()) {
      std::cerr << file.filename().string() << ": " << after.status() << "\n";
      ok = false;
    } else if (*after != before) {
      std::ofstream(file) << *after;
      std::cout << file.filename().string() << " is rewritten\n";
    }
  }
  return ok ? 0 : 1;
}
