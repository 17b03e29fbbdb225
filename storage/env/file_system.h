// What differs between the file systems of Linux (tools/docs/reference/sizing.md#file-systems).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace troupe::storage {

// Asks btrfs to overwrite the blocks of this file in place. Otherwise each write takes a new block,
// and allocated space is good for one write only. Does nothing elsewhere, or unless it is empty.
void disable_copy_on_write(int fd);

// Whether it is one of the usual local file systems. There a file that is removed while it is open
// leaves no other name behind, as it does on NFS and FUSE.
bool is_on_usual_file_system(int fd);

// Whether syncfs makes all files there durable, and reports each failure. It does on the usual
// local file systems since Linux 5.17.
bool has_reliable_syncfs(int fd);

// What does not hold on a file system, by its type as statfs reports it; empty if all does.
std::string_view file_system_fault(uint32_t type, bool has_nocow_flag);

// Logs that fault for `path`, a file that the node overwrites.
void warn_of_file_system(const std::string& path);

}  // namespace troupe::storage
