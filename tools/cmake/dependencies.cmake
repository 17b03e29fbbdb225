# Finds the libraries that Troupe links, for its build and for find_package(troupe). A target that the
# project has already comes first. Sets `troupe_missing` to what is not there.

set(troupe_missing "")

# Defines `target` for a library that may come without files for CMake. Further arguments are for the search.
function(troupe_find_plain target library header)
  if(TARGET ${target})
    return()
  endif()
  find_library(TROUPE_${library}_LIBRARY NAMES ${library} ${library}_static ${ARGN} PATH_SUFFIXES lib lib64)
  find_path(TROUPE_${library}_INCLUDE_DIR ${header} ${ARGN} PATH_SUFFIXES include)
  if(TROUPE_${library}_LIBRARY AND TROUPE_${library}_INCLUDE_DIR)
    add_library(${target} UNKNOWN IMPORTED)
    set_target_properties(${target} PROPERTIES
      IMPORTED_LOCATION "${TROUPE_${library}_LIBRARY}"
      INTERFACE_INCLUDE_DIRECTORIES "${TROUPE_${library}_INCLUDE_DIR}")
  endif()
endfunction()

# Defines `target` as the first of the following targets that the project has, if any.
function(troupe_use_first target)
  foreach(candidate IN LISTS ARGN)
    if(TARGET ${candidate} AND NOT TARGET ${target})
      add_library(${target} INTERFACE IMPORTED)
      target_link_libraries(${target} INTERFACE ${candidate})
    endif()
  endforeach()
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

# A CAF that the user names is never replaced by the system's. Version 0.17 has no targets; its
# FindCAF.cmake, which projects copy, sets CAF_LIBRARY_CORE and CAF_INCLUDE_DIRS.
get_filename_component(troupe_caf_search "${CAF_LIBRARY_CORE}" DIRECTORY)
list(APPEND troupe_caf_search ${CAF_INCLUDE_DIRS} ${CAF_ROOT_DIR} ${CAF_ROOT} $ENV{CAF_ROOT})
if(troupe_caf_search)
  set(troupe_caf_search HINTS ${troupe_caf_search} NO_DEFAULT_PATH)
endif()
troupe_find_package(CAF::core CAF CONFIG ${troupe_caf_search})
if(NOT TARGET CAF::core)
  foreach(module core io openssl)
    string(TOUPPER ${module} name)
    if(CAF_LIBRARY_${name})
      set(TROUPE_caf_${module}_LIBRARY "${CAF_LIBRARY_${name}}")
    endif()
  endforeach()
  troupe_find_plain(CAF::core caf_core caf/all.hpp ${troupe_caf_search})
  troupe_find_plain(CAF::io caf_io caf/io/all.hpp ${troupe_caf_search})
  troupe_find_plain(CAF::openssl caf_openssl caf/openssl/all.hpp ${troupe_caf_search})
endif()
troupe_require(CAF::io "CAF 0.17 or 1.x, with its io module, at CAF_ROOT if that is set (Debian: libcaf-dev)")

# CAF's main branch has the version number of the last release, so only its headers tell.
if(TARGET CAF::core)
  get_target_property(troupe_caf_folders CAF::core INTERFACE_INCLUDE_DIRECTORIES)
  list(TRANSFORM troupe_caf_folders REPLACE "^\\$<BUILD_INTERFACE:(.*)>$" "\\1")
  foreach(folder IN LISTS troupe_caf_folders)
    if(EXISTS "${folder}/caf/scheduled_actor.hpp")
      file(STRINGS "${folder}/caf/scheduled_actor.hpp" troupe_caf_lines REGEX set_down_handler)
      if(NOT troupe_caf_lines)
        string(APPEND troupe_missing "\n  CAF 0.17, or a release of 1.x from 1.0.2 on: "
               "the CAF in ${folder} lacks set_down_handler, as its main branch does")
      endif()
    endif()
  endforeach()
endif()

# A prefix that is merely on the PATH must not supply one of the next three libraries without the others.
troupe_find_package(absl::status absl CONFIG NO_SYSTEM_ENVIRONMENT_PATH)
troupe_require(absl::status "Abseil (Debian: libabsl-dev)")

# Protobuf's own file is better than CMake's module, unless the project has used that. Debian has none.
if(NOT Protobuf_LIBRARY_RELEASE)
  troupe_find_package(protobuf::libprotobuf Protobuf CONFIG NO_SYSTEM_ENVIRONMENT_PATH)
endif()
troupe_find_package(protobuf::libprotobuf Protobuf MODULE)
troupe_require(protobuf::libprotobuf "Protobuf (Debian: libprotobuf-dev)")

troupe_find_package(glog::glog glog CONFIG NO_SYSTEM_ENVIRONMENT_PATH)
troupe_require(glog::glog "glog (Debian: libgoogle-glog-dev)")

troupe_find_plain(simdjson::simdjson simdjson simdjson.h)
troupe_require(simdjson::simdjson "simdjson (Debian: libsimdjson-dev)")

troupe_find_plain(xxHash::xxhash xxhash xxhash.h)
troupe_require(xxHash::xxhash "xxHash (Debian: libxxhash-dev)")

troupe_use_first(troupe::zstd zstd::libzstd_shared zstd::libzstd_static libzstd_shared libzstd_static)
troupe_find_plain(troupe::zstd zstd zstd.h)
troupe_require(troupe::zstd "zstd (Debian: libzstd-dev)")

# It must be built as Debian's is (actors/operations/otlp/otlp.cc).
if(troupe_with_otlp)
  troupe_find_plain(troupe::httplib cpp-httplib httplib.h)
  troupe_require(troupe::httplib "cpp-httplib (Debian: libcpp-httplib-dev)")
endif()

# RocksDB's own file for CMake requires the headers of all compressors.
if(troupe_with_rocksdb)
  troupe_use_first(troupe::rocksdb RocksDB::rocksdb-shared RocksDB::rocksdb rocksdb)
  troupe_find_plain(troupe::rocksdb rocksdb rocksdb/db.h)
  troupe_require(troupe::rocksdb "RocksDB (Debian: librocksdb-dev)")
endif()
