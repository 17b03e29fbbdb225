// How an error tells a program to declare something about a type, in the style of that type.
#pragma once

namespace troupe::codec {

// Each is a format for absl::Substitute, with the old name as $0 and the new one as $1.
struct advice {
  static const advice& in_style(bool is_reflected) {
    static constexpr advice with_inspect{
        .former_field = "write `troupe::former_name(f, x.$1, \"$0\");` in `inspect`",
        .former_type = "give it `static constexpr std::array former_names{\"$0\"};`",
        .former_enumerator =
            "write `std::map<std::string, E> former_names(E) { return {{\"$0\", E::$1}}; }` beside "
            "its enum E",
        .retire = "retire it in an earlier release",
        .keep_field = "keep `$0` as a `troupe::removed_field`",
        .remove_field =
            "make it a local variable of `inspect`, and write `troupe::removed_field(f, $0);`",
        .optional_field = "declare it with `troupe::optional_field`",
        .variable_initial_value =
            "write `troupe::variable_initial_value(f, x.FIELD);` in `inspect`"};
    static constexpr auto* former = "give it `[[=troupe::formerly_named(\"$0\")]]`";
    static constexpr advice with_annotations{
        .former_field = former,
        .former_type = former,
        .former_enumerator = former,
        .retire = "retire it in an earlier release; a method gets `[[=troupe::is_retired]]`",
        .keep_field = "keep `$0` with `[[=troupe::is_removed]]`",
        .remove_field = "keep it with `[[=troupe::is_removed]]`",
        .optional_field = "give it `[[=troupe::is_optional]]`",
        .variable_initial_value = "give the field `[[=troupe::has_variable_initial_value]]`"};
    return is_reflected ? with_annotations : with_inspect;
  }

  const char *former_field, *former_type, *former_enumerator, *retire;
  const char *keep_field, *remove_field, *optional_field, *variable_initial_value;
};

}  // namespace troupe::codec
