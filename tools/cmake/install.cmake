# The rules for `cmake --install`.
include(CMakePackageConfigHelpers)
include(GNUInstallDirs)

set_target_properties(troupe-kit PROPERTIES EXCLUDE_FROM_ALL OFF EXPORT_NAME kit)
set_target_properties(troupe-reflect PROPERTIES EXPORT_NAME reflect)
install(TARGETS troupe troupe-kit troupe-reflect EXPORT troupe-targets
  INCLUDES DESTINATION "${CMAKE_INSTALL_INCLUDEDIR}" "${CMAKE_INSTALL_INCLUDEDIR}/troupe")
set_target_properties(troupe-ctl PROPERTIES EXCLUDE_FROM_ALL OFF INSTALL_RPATH_USE_LINK_PATH ON)
install(TARGETS troupe-ctl)

# The installed headers refuse other libraries than those of this build: ../package/built_with.cc, whose
# text link-time optimisation would hide.
set_source_files_properties("${root}/tools/package/built_with.cc" PROPERTIES
  COMPILE_OPTIONS -fno-lto SKIP_PRECOMPILE_HEADERS ON)
install(CODE "
  file(STRINGS \"$<TARGET_FILE:troupe>\" lines REGEX \"^#(define TROUPE_BUILT_WITH |include .*built_with)\")
  list(JOIN lines \"\\n\" check)
  file(WRITE \"${PROJECT_BINARY_DIR}/version_check.h\" \"\${check}\\n\")
  file(READ \"${root}/proto/ids.h\" ids)
  file(WRITE \"${PROJECT_BINARY_DIR}/ids.h\" \"\${ids}#include \\\"version_check.h\\\"\\n\")")
install(DIRECTORY "${headers}/" TYPE INCLUDE REGEX "\\.cc$|/proto/ids\\.h$" EXCLUDE)
install(FILES "${PROJECT_BINARY_DIR}/ids.h" "${PROJECT_BINARY_DIR}/version_check.h"
  DESTINATION "${CMAKE_INSTALL_INCLUDEDIR}/troupe/proto")

set(package "${CMAKE_INSTALL_LIBDIR}/cmake/troupe")
configure_package_config_file(troupe-config.cmake.in troupe-config.cmake INSTALL_DESTINATION "${package}")
write_basic_package_version_file(troupe-config-version.cmake COMPATIBILITY AnyNewerVersion)
install(EXPORT troupe-targets NAMESPACE troupe:: DESTINATION "${package}")
install(FILES
  dependencies.cmake "${PROJECT_BINARY_DIR}/troupe-config.cmake" "${PROJECT_BINARY_DIR}/troupe-config-version.cmake"
  DESTINATION "${package}")
