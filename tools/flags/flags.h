// Reads the command line, the environment and a file into Abseil's flags. Abseil's own parser ends
// the process with exit code 1 and may print pages; here every mistake is one line and exit code 2.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "actors/operations/options/misspelling.h"
#include "actors/operations/options/option.h"

namespace troupe::tools {

// A flag of Abseil, or an option of the library.
struct known_flag {
  std::string name, help, by_default;
  const char* kind_of_value;
  bool is_switch;
  std::function<bool(const std::string& value)> set;  // false: it is no such value
};

struct program {
  std::string name;    // the first word of an error line
  std::string usage;   // what --help prints first
  std::string folder;  // only flags defined there exist, as in "tools/node/"
  // What the names of the environment's variables begin with that set flags: with "TROUPE_",
  // $TROUPE_ID sets --id. Empty: none does.
  std::string variables = "";
  std::vector<options::option> options = {};  // beside the flags of the folder
};

// Sorted by name. The defaults of options are their present values.
std::vector<known_flag> flags_of(const program& p);

using options::did_you_mean;

// Sets the flags (--name=value, --name value, --switch, --noswitch) and returns the words that are
// not flags; everything after "--" counts as such a word. Flags that the command line does not name
// are set from the environment, and those that neither names, from the file of --config, if the
// tool has such a flag. --help and --version end the process with exit code 0. Opens /dev/null in
// place of stdin, stdout and stderr where they are closed: call it first.
std::vector<std::string> parse_flags(const program& p, int argc, char** argv);

// Whether the command line, the environment or the file set this flag.
bool is_given(std::string_view flag);

// An error that begins with a flag, as in "--id: must be at least 1", begins instead with the
// variable or the line of the file that set it.
std::string as_given(const std::string& error);

// The commit that this program was built from, or "not recorded".
const char* commit();

// Prints "PROGRAM: WHY" to stderr, as one line whatever characters users wrote.
void print_mistake(const std::string& program, const std::string& why);

}  // namespace troupe::tools
