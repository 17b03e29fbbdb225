# Builds the library and ctl inside a CMake project, or for installation (../docs/reference/installation.md).
cmake_minimum_required(VERSION 4.4)

get_filename_component(root "${CMAKE_CURRENT_SOURCE_DIR}/../.." ABSOLUTE)
file(STRINGS "${root}/actors/protocol/messages/version.h" version REGEX "version = ")
string(REGEX MATCH "[0-9.]+" version "${version}")
project(troupe VERSION ${version} LANGUAGES CXX)

# proto/ids.h has the same check, but would repeat it for each file.
include(CheckSourceCompiles)
check_source_compiles(CXX "#include <cstddef>\nstatic_assert(_GLIBCXX_RELEASE >= 16);\nint main() {}" TROUPE_HAS_GCC_16)
if(NOT TROUPE_HAS_GCC_16)
  unset(TROUPE_HAS_GCC_16 CACHE)
  message(FATAL_ERROR "Troupe needs GCC 16 or later and its libstdc++: get it from https://gcc.gnu.org/install/")
endif()

option(TROUPE_WITH_ROCKSDB "Offer storage/on_rocksdb.h and actors/entities_on_disk.h" OFF)
option(TROUPE_WITH_OTLP "Export spans to an OpenTelemetry collector" OFF)
option(TROUPE_INSTALL "Build all of Troupe by default, and install it" ${PROJECT_IS_TOP_LEVEL})
if(PROJECT_IS_TOP_LEVEL AND NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE Release)
endif()
# Troupe has no modules, and CMake leaves a file that it scans for them out of its unit.
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)

set(troupe_with_rocksdb ${TROUPE_WITH_ROCKSDB})
set(troupe_with_otlp ${TROUPE_WITH_OTLP})
include(dependencies.cmake)
troupe_find_package(nlohmann_json::nlohmann_json nlohmann_json CONFIG)
troupe_require(nlohmann_json::nlohmann_json "nlohmann/json (Debian: nlohmann-json3-dev)")
find_path(TROUPE_BOOST_INCLUDE_DIR boost/beast/version.hpp HINTS ${Boost_INCLUDE_DIRS})
if(NOT TROUPE_BOOST_INCLUDE_DIR)
  string(APPEND troupe_missing "\n  the headers of Boost (Debian: libboost-dev)")
endif()
set(protoc "${Protobuf_PROTOC_EXECUTABLE}")
if(NOT protoc)
  set(protoc protobuf::protoc)
  troupe_require(protobuf::protoc "protoc (Debian: protobuf-compiler)")
endif()
if(troupe_missing)
  message(FATAL_ERROR "Troupe needs these; install them or set CMAKE_PREFIX_PATH:${troupe_missing}")
endif()
include(files.cmake)

# A library that Troupe has found is visible only here. If the project builds its own afterwards, the program
# would have two, and neither compiler nor linker would notice.
function(troupe_refuse_later_target target)
  if(TARGET ${target})
    get_target_property(is_imported ${target} IMPORTED)
    if(NOT is_imported)
      message(FATAL_ERROR "Troupe has taken ${target} from the system, and the project defines its own later. "
                          "Add that library before Troupe.")
    endif()
  endif()
endfunction()
foreach(target absl::status protobuf::libprotobuf glog::glog CAF::core)
  get_target_property(is_imported ${target} IMPORTED)
  if(is_imported)
    cmake_language(EVAL CODE
      "cmake_language(DEFER DIRECTORY [[${CMAKE_SOURCE_DIR}]] CALL troupe_refuse_later_target ${target})")
  endif()
endforeach()

# -- include/troupe: the headers as programs see them, and the code of the schemas -----------------

set(headers "${PROJECT_BINARY_DIR}/include")
foreach(header IN LISTS troupe_headers)
  configure_file("${root}/${header}" "${headers}/troupe/${header}" COPYONLY)
endforeach()

file(GLOB schemas "${root}/proto/*.proto")
list(TRANSFORM schemas REPLACE "^.*/(.*)proto$" "${headers}/troupe/proto/\\1pb.cc" OUTPUT_VARIABLE schema_sources)
list(TRANSFORM schema_sources REPLACE "cc$" "h" OUTPUT_VARIABLE schema_headers)
add_custom_command(
  OUTPUT ${schema_sources} ${schema_headers}
  COMMAND "${protoc}" "--proto_path=troupe=${root}" "--cpp_out=${headers}" ${schemas}
  DEPENDS "${protoc}" ${schemas}
  VERBATIM)

# The files of the status pages, as string literals.
set(generated "${PROJECT_BINARY_DIR}/generated")
foreach(file hosts/monitoring/host_page.html operations/monitoring/node_page.html operations/monitoring/page.css)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${root}/actors/${file}")
  file(READ "${root}/actors/${file}" text)
  file(CONFIGURE OUTPUT "${generated}/actors/${file}.inc" CONTENT "R\"text(@text@)text\"" @ONLY)
endforeach()

# -- targets ---------------------------------------------------------------------------------------

# The files of a unit are compiled as one (parts.bzl).
function(troupe_add_units target)
  foreach(unit IN LISTS ARGN)
    string(REGEX MATCHALL "[^ \n]+" files "${unit}")
    list(GET files 0 first)
    string(MAKE_C_IDENTIFIER "${first}" group)
    list(TRANSFORM files PREPEND "${root}/")
    set_source_files_properties(${files} PROPERTIES UNITY_GROUP ${group})
    target_sources(${target} PRIVATE ${files})
  endforeach()
  set_target_properties(${target} PROPERTIES UNITY_BUILD ON UNITY_BUILD_MODE GROUP POSITION_INDEPENDENT_CODE ON)
  # -iquote comes before the project's own include paths, and -w before its -Werror.
  target_compile_options(${target} PRIVATE "-iquote${root}" "-iquote${generated}" -w -fno-semantic-interposition)
  # The level of the Bazel build. Release's -O3 takes g++ much longer.
  target_compile_options(${target} PRIVATE $<$<CONFIG:Release>:-O2>)
  target_precompile_headers(${target} PRIVATE
    <absl/status/statusor.h> <absl/strings/str_cat.h> <caf/typed_event_based_actor.hpp> <future> <ranges>)
endfunction()

if(NOT TROUPE_WITH_OTLP)
  list(FILTER troupe_library_units EXCLUDE REGEX "^actors/operations/otlp/")
endif()
add_library(troupe STATIC ${schema_sources})
add_library(troupe::troupe ALIAS troupe)
troupe_add_units(troupe ${troupe_library_units})
target_compile_features(troupe PUBLIC cxx_std_23)
# As //third_party:standard_library, which has the reason.
target_compile_definitions(troupe PUBLIC _GLIBCXX_USE_PTHREAD_COND_CLOCKWAIT=1)
# The second folder is for paths without `troupe/`, such as "actors/node.h".
target_include_directories(troupe SYSTEM PUBLIC "$<BUILD_INTERFACE:${headers}>" "$<BUILD_INTERFACE:${headers}/troupe>")
target_link_libraries(troupe PUBLIC
  CAF::io CAF::core OpenSSL::SSL Threads::Threads glog::glog protobuf::libprotobuf troupe::zstd xxHash::xxhash
  simdjson::simdjson absl::any_invocable absl::cleanup absl::cord absl::flat_hash_map absl::flat_hash_set absl::function_ref
  absl::inlined_vector absl::status absl::statusor absl::str_format absl::strings absl::time)
# These are only headers, and no public header includes them.
target_include_directories(troupe SYSTEM PRIVATE "${TROUPE_BOOST_INCLUDE_DIR}")
target_link_libraries(troupe PRIVATE $<BUILD_INTERFACE:nlohmann_json::nlohmann_json>)
# The code of a current protoc needs these, which CMake's module for Protobuf does not know.
if(TARGET absl::absl_check)
  target_link_libraries(troupe PUBLIC absl::absl_check absl::absl_log)
endif()
if(TARGET CAF::openssl)
  target_link_libraries(troupe PRIVATE CAF::openssl)
else()
  target_compile_definitions(troupe PRIVATE TROUPE_WITHOUT_CAF_OPENSSL)
endif()
if(TROUPE_WITH_OTLP)
  target_link_libraries(troupe PRIVATE troupe::httplib)
else()
  target_compile_definitions(troupe PRIVATE TROUPE_WITHOUT_OTLP)
endif()
if(TROUPE_WITH_ROCKSDB)
  troupe_add_units(troupe ${troupe_rocksdb_units})
  target_link_libraries(troupe PUBLIC troupe::rocksdb)
endif()
if(TROUPE_FIRST_TYPE_ID)
  target_compile_definitions(troupe PUBLIC TROUPE_FIRST_TYPE_ID=${TROUPE_FIRST_TYPE_ID})
endif()

# For a program that includes actors/reflect.h. The library stays C++23.
add_library(troupe-reflect INTERFACE)
add_library(troupe::reflect ALIAS troupe-reflect)
target_link_libraries(troupe-reflect INTERFACE troupe)
target_compile_features(troupe-reflect INTERFACE cxx_std_26)
target_compile_options(troupe-reflect INTERFACE $<$<COMPILE_LANGUAGE:CXX>:-freflection>)

add_library(troupe-kit STATIC EXCLUDE_FROM_ALL)
add_library(troupe::kit ALIAS troupe-kit)
troupe_add_units(troupe-kit ${troupe_kit_units})
target_link_libraries(troupe-kit PUBLIC troupe)

add_executable(troupe-ctl EXCLUDE_FROM_ALL)
troupe_add_units(troupe-ctl ${troupe_ctl_units})
target_link_libraries(troupe-ctl PRIVATE
  troupe absl::flags absl::flags_reflection nlohmann_json::nlohmann_json)
if(NOT CMAKE_RUNTIME_OUTPUT_DIRECTORY)
  set_target_properties(troupe-ctl PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}")
endif()

if(TROUPE_INSTALL)
  include(install.cmake)
endif()
