#include "storage/env/file_system.h"

#include <fcntl.h>
#include <linux/fs.h>
#include <linux/magic.h>
#include <sys/ioctl.h>
#include <sys/vfs.h>
#include <unistd.h>

#include "proto/trace.h"

namespace troupe::storage {
namespace {

// Not in the kernel's headers of Debian 12.
constexpr uint32_t zfs_magic = 0x2fc12fc1;
constexpr uint32_t bcachefs_magic = 0xca451a4e;

uint32_t file_system_type(int fd) {
  struct statfs facts {};
  return ::fstatfs(fd, &facts) == 0 ? static_cast<uint32_t>(facts.f_type) : 0;
}

int inode_flags(int fd) {
  int flags = 0;
  return ::ioctl(fd, FS_IOC_GETFLAGS, &flags) == 0 ? flags : 0;
}

}  // namespace

void disable_copy_on_write(int fd) {
  if (file_system_type(fd) != BTRFS_SUPER_MAGIC) return;
  int flags = inode_flags(fd) | FS_NOCOW_FL;
  ::ioctl(fd, FS_IOC_SETFLAGS, &flags);  // warn_of_file_system reports a failure
}

std::string_view file_system_fault(uint32_t type, bool has_nocow_flag) {
  switch (type) {
    case NFS_SUPER_MAGIC:
    case CIFS_SUPER_MAGIC:
    case SMB2_SUPER_MAGIC:
    case V9FS_MAGIC:
    case FUSE_SUPER_MAGIC:
      return "a lock on this file system may not keep out a node on another machine";
    case BTRFS_SUPER_MAGIC:
      if (has_nocow_flag) return {};
      [[fallthrough]];
    case zfs_magic:
    case bcachefs_magic:
    case F2FS_SUPER_MAGIC:
    case NILFS_SUPER_MAGIC:
      return "an overwrite of this file needs free space, so a full disk stops the node";
    default:
      return {};
  }
}

void warn_of_file_system(const std::string& path) {
  const int fd = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (fd < 0) return;
  const auto fault = file_system_fault(file_system_type(fd), (inode_flags(fd) & FS_NOCOW_FL) != 0);
  ::close(fd);
  if (!fault.empty()) TROUPE_EVENT(warn) << path << ": " << fault;
}

}  // namespace troupe::storage
