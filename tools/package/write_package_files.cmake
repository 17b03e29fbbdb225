# Writes the files for find_package(troupe) with CMake's own helpers. make_library.py runs this
# script, and defines `template`, `tree`, `libdir`, `version` and the template's other variables.
include(CMakePackageConfigHelpers)

set(includedir include)
set(package "${libdir}/cmake/troupe")
configure_package_config_file("${template}" "${tree}/${package}/troupe-config.cmake"
  INSTALL_DESTINATION "${package}" INSTALL_PREFIX /usr PATH_VARS includedir libdir)
write_basic_package_version_file("${tree}/${package}/troupe-config-version.cmake"
  VERSION ${version} COMPATIBILITY AnyNewerVersion)
