// Copies of TLS files that can always be loaded, for CAF's OpenSSL module.
//
// That module reads certificate, key and authorities for each connection, in this order, and
// throws if they are unusable. The originals are unusable for a moment at each renewal. The copies
// are in memory, and change only to files that were checked.
#pragma once

#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "actors/network/tls/tls.h"

namespace troupe {

// For one thread at a time. Any thread may read the files.
class pinned_files {
 public:
  // `authorities` and `passphrase` may be empty. An error names the file and the reason.
  static absl::StatusOr<std::unique_ptr<pinned_files>> load(tls_files originals,
                                                            std::string passphrase);
  ~pinned_files();

  // The paths stay the same while this object exists.
  tls_files paths() const { return paths_of(*in_use_); }

  // True if the copies have to change; it changes none. As in tls_settings::refresh, an unusable
  // certificate or key is not taken, and only the intact CAs of the file are.
  absl::StatusOr<bool> prepare_renewal();
  // What that has found wrong with the originals.
  const absl::Status& fault() const { return fault_; }
  // Two files cannot be replaced at once, so the prepared renewal has two steps. Between them, the
  // key is a placeholder that OpenSSL loads beside both certificates; handshakes fail then.
  void begin_renewal();
  // Call it when each reader that had begun before begin_renewal() has finished.
  void finish_renewal();

 private:
  class memory_file;
  struct copies;

  pinned_files(tls_files originals, std::string passphrase);
  tls_files paths_of(const copies& c) const;
  absl::Status copy_certificate(copies& to);
  absl::Status copy_authorities(copies& to);
  absl::StatusOr<std::unique_ptr<memory_file>> make_placeholder_key(const copies& next);

  const tls_files originals_;
  std::string passphrase_;
  absl::Status fault_;
  std::unique_ptr<copies> in_use_;
  std::unique_ptr<copies> renewed_;               // during a renewal
  std::unique_ptr<memory_file> placeholder_key_;  // during one that changes the key
};

}  // namespace troupe
