# Finds the libraries that Troupe links, for its build and for find_package(troupe). A target that the
# project has already comes first. Sets `troupe_missing` to what is not there.

set(troupe_missing "")

# Defines `target` for a library that may come without files for CMake.
function(troupe_find_plain target library header)
  if(TARGET ${target})
    return()
  endif()
  find_library(TROUPE_${library}_LIBRARY NAMES ${library} ${library}_static HINTS ${ARGN} PATH_SUFFIXES lib lib64)
  find_path(TROUPE_${library}_INCLUDE_DIR ${header} HINTS ${ARGN} PATH_SUFFIXES include)
  if(TROUPE_${library}_LIBRARY AND TROUPE_${library}_INCLUDE_DIR)
    add_library(${target} UNKNOWN IMPORTED)
    set_target_properties(${target} PROPERTIES
      IMPORTED_LOCATION "${TROUPE_${library}_LIBRARY}"
      INTERFACE_INCLUDE_DIRECTORIES "${TROUPE_${library}_INCLUDE_DIR}")
  endif()
endfunction()

macro(troupe_find_package target)
  if(NOT TARGET ${target})
    find_package(${ARGN} QUIET)
  endif()
endmacro()

macro(troupe_require target description)
  if(NOT TARGET ${target})
    string(APPEND troupe_missing "\n  ${description}")
  endif()
endmacro()

troupe_find_package(Threads::Threads Threads)

troupe_find_package(OpenSSL::SSL OpenSSL 3)
troupe_require(OpenSSL::SSL "OpenSSL 3 (Debian: libssl-dev)")

# CAF 0.17 has no targets. Its FindCAF.cmake, which projects copy, sets the variables used here.
if(NOT CAF_LIBRARY_CORE)
  troupe_find_package(CAF::core CAF CONFIG)
endif()
if(NOT TARGET CAF::core)
  get_filename_component(troupe_caf_hints "${CAF_LIBRARY_CORE}" DIRECTORY)
  list(APPEND troupe_caf_hints ${CAF_INCLUDE_DIRS} ${CAF_ROOT_DIR} ${CAF_ROOT} $ENV{CAF_ROOT})
  troupe_find_plain(CAF::core caf_core caf/all.hpp ${troupe_caf_hints})
  troupe_find_plain(CAF::io caf_io caf/io/all.hpp ${troupe_caf_hints})
  troupe_find_plain(CAF::openssl caf_openssl caf/openssl/all.hpp ${troupe_caf_hints})
endif()
troupe_require(CAF::io "CAF 0.17 or 1.x, with its io module (Debian: libcaf-dev)")

troupe_find_package(absl::status absl CONFIG)
troupe_require(absl::status "Abseil (Debian: libabsl-dev)")

# Only Protobuf's own file knows what a current version needs. Debian has none.
troupe_find_package(protobuf::libprotobuf Protobuf CONFIG)
troupe_find_package(protobuf::libprotobuf Protobuf MODULE)
troupe_require(protobuf::libprotobuf "Protobuf (Debian: libprotobuf-dev)")

troupe_find_package(glog::glog glog CONFIG)
troupe_require(glog::glog "glog (Debian: libgoogle-glog-dev)")

troupe_find_plain(xxHash::xxhash xxhash xxhash.h)
troupe_require(xxHash::xxhash "xxHash (Debian: libxxhash-dev)")

troupe_find_plain(troupe::zstd zstd zstd.h)
troupe_require(troupe::zstd "zstd (Debian: libzstd-dev)")

# RocksDB's own file for CMake requires the headers of all compressors.
if(troupe_with_rocksdb AND NOT TARGET troupe::rocksdb)
  foreach(troupe_name RocksDB::rocksdb-shared RocksDB::rocksdb rocksdb)
    if(TARGET ${troupe_name})
      add_library(troupe::rocksdb INTERFACE IMPORTED)
      target_link_libraries(troupe::rocksdb INTERFACE ${troupe_name})
      break()
    endif()
  endforeach()
  troupe_find_plain(troupe::rocksdb rocksdb rocksdb/db.h)
  troupe_require(troupe::rocksdb "RocksDB (Debian: librocksdb-dev)")
endif()
