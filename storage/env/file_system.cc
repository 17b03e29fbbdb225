#include "storage/env/file_system.h"

#include <fcntl.h>
#include <linux/fs.h>
#include <sys/ioctl.h>
#include <sys/utsname.h>
#include <sys/vfs.h>
#include <unistd.h>

#include <cstring>

#include "proto/trace.h"

namespace troupe::storage {
namespace {

// The values of statfs::f_type. Which of them <linux/magic.h> has depends on its version.
constexpr uint32_t bcachefs_magic = 0xca451a4e;
constexpr uint32_t btrfs_magic = 0x9123683e;
constexpr uint32_t cifs_magic = 0xff534d42;
constexpr uint32_t ext4_magic = 0xef53;
constexpr uint32_t f2fs_magic = 0xf2f52010;
constexpr uint32_t fuse_magic = 0x65735546;
constexpr uint32_t nfs_magic = 0x6969;
constexpr uint32_t nilfs_magic = 0x3434;
constexpr uint32_t smb2_magic = 0xfe534d42;
constexpr uint32_t v9fs_magic = 0x01021997;
constexpr uint32_t xfs_magic = 0x58465342;
constexpr uint32_t zfs_magic = 0x2fc12fc1;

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
  if (file_system_type(fd) != btrfs_magic) return;
  int flags = inode_flags(fd) | FS_NOCOW_FL;
  ::ioctl(fd, FS_IOC_SETFLAGS, &flags);  // warn_of_file_system reports a failure
}

bool is_on_usual_file_system(int fd) {
  const auto type = file_system_type(fd);
  return type == ext4_magic || type == xfs_magic || type == btrfs_magic;
}

bool has_reliable_syncfs(int fd) {
  utsname system{};
  return is_on_usual_file_system(fd) && ::uname(&system) == 0 &&
         ::strverscmp(system.release, "5.17") >= 0;
}

std::string_view file_system_fault(uint32_t type, bool has_nocow_flag) {
  switch (type) {
    case nfs_magic:
    case cifs_magic:
    case smb2_magic:
    case v9fs_magic:
    case fuse_magic:
      return "a lock on this file system may not keep out a node on another machine";
    case btrfs_magic:
      if (has_nocow_flag) return {};
      [[fallthrough]];
    case zfs_magic:
    case bcachefs_magic:
    case f2fs_magic:
    case nilfs_magic:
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
