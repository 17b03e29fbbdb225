"""Describes a C++ declaration as lines `NAME: FACT`, one for each use that it allows.

A compatible change only adds lines. For example, a function has a line for each number of
arguments, and a class has the lines of its inherited members under its own name.
"""

import re
from typing import Iterator

from clang.cindex import AccessSpecifier, AvailabilityKind, Cursor, Type  # type: ignore
from clang.cindex import CursorKind as Kind

CLASSES = (Kind.CLASS_DECL, Kind.STRUCT_DECL, Kind.UNION_DECL, Kind.CLASS_TEMPLATE)
FUNCTIONS = (Kind.FUNCTION_DECL, Kind.FUNCTION_TEMPLATE, Kind.CXX_METHOD, Kind.CONSTRUCTOR,
             Kind.CONVERSION_FUNCTION)
ALIASES = (Kind.TYPE_ALIAS_DECL, Kind.TYPEDEF_DECL)
# Free functions that count as a part of their arguments' types.
FOUND_BY_ARGUMENT = re.compile(r'operator\W|to_string$|to_text$')
# The arguments of these templates may grow, so they are no part of a signature.
GROWING = re.compile(r'(?:caf::typed_actor|std::variant)<')
SPELLINGS = (
    (r'\b(__cxx11|_V2|debian\d+|lts_\d+)::', ''),
    (r'absl::string_view|std::basic_string_view<char>', 'std::string_view'),
    (r'std::basic_string<char>', 'std::string'),
    (r'std::chrono::duration<long, std::ratio<1, 1000000000>>', 'std::chrono::nanoseconds'),
    (r'.*\b(typename |decltype\().*', 'dependent'),
    (r'type-parameter-', 'T'),
    (r'\((lambda|unnamed \w+) at [^)]*\)', 'unnamed'))


def spelled(type_: Type) -> str:
    """The type without aliases, in the same words with every Abseil and libstdc++."""
    text = type_.get_canonical().spelling
    for pattern, replacement in SPELLINGS:
        text = re.sub(pattern, replacement, text)
    while found := GROWING.search(text):
        end, depth = found.end(), 1
        while depth:
            depth += {'<': 1, '>': -1}.get(text[end], 0)
            end += 1
        text = text[:found.end() - 1] + text[end:]
    return text


def passed(type_: Type) -> str:
    """The type of a parameter or a result. Callers treat `T` and `const T&` alike."""
    return re.sub(r'^const (.*[^*&]) &$', r'\1', spelled(type_))


def children(parent: Cursor, *kinds: Kind) -> list[Cursor]:
    return [child for child in parent.get_children() if child.kind in kinds]


def function_lines(name: str, function: Cursor) -> Iterator[str]:
    signature = function.type.get_canonical()
    types = [passed(type_) for type_ in signature.argument_types()]
    defaults = sum(any(token.spelling == '=' for token in parameter.get_tokens())
                   for parameter in children(function, Kind.PARM_DECL))
    qualifier = ''
    if function.is_static_method():
        qualifier = ' static'
    elif function.is_const_method():
        qualifier = ' const'
    elif function.is_converting_constructor():
        qualifier = ' implicit'
    for count in range(len(types) - defaults, len(types) + 1):
        yield f'{name}: ({", ".join(types[:count])}){qualifier} -> {passed(signature.get_result())}'
    if function.is_virtual_method():
        yield f'{name}: virtual {spelled(signature)}'


def members(class_: Cursor) -> list[Cursor]:
    """What a program or its subclass can name, including what the tree's base classes give."""
    own = list(class_.get_children())
    hidden = {member.spelling for member in own}
    found = [member for member in own if member.access_specifier != AccessSpecifier.PRIVATE]
    for base in [member for member in found if member.kind == Kind.CXX_BASE_SPECIFIER]:
        definition = base.type.get_canonical().get_declaration()
        if spelled(base.type).startswith('troupe::') and definition != class_:
            found += [member for member in members(definition)
                      if member.spelling not in hidden and member.kind != Kind.CONSTRUCTOR]
    return found


def aliases_in(cursor: Cursor) -> Iterator[str]:
    """The aliases that a declaration is written with. Its lines do not show them."""
    if cursor.kind == Kind.TYPE_REF and cursor.referenced.kind in ALIASES:
        yield cursor.type.spelling
    elif not cursor.kind.is_expression() and not cursor.kind.is_statement():
        for child in members(cursor) if cursor.kind in CLASSES else cursor.get_children():
            yield from aliases_in(child)


def class_lines(name: str, class_: Cursor) -> Iterator[str]:
    visible = members(class_)
    for member in visible:
        if member.kind == Kind.CXX_BASE_SPECIFIER:
            yield f'{name}: derives from {spelled(member.type)}'
        elif member.kind == Kind.FRIEND_DECL:
            for friend in children(member, *FUNCTIONS):
                if FOUND_BY_ARGUMENT.match(friend.spelling):
                    yield from lines(name.rpartition('::')[0], friend)
        elif member.kind in (*CLASSES, Kind.ENUM_DECL) and member.semantic_parent != class_:
            yield f'{name}::{member.spelling}: alias of {spelled(member.type)}'
        else:
            suffix = ' (protected)' * (member.access_specifier == AccessSpecifier.PROTECTED)
            yield from (line + suffix for line in lines(name, member))
    # A new pure function breaks subclasses, and a field in the middle breaks `{a, b}`.
    if any(member.is_virtual_method() for member in visible):
        pure = {member.spelling for member in visible if member.is_pure_virtual_method()}
        yield f'{name}: subclasses define {", ".join(sorted(pure)) or "nothing"}'
    fields = children(class_, Kind.FIELD_DECL)
    if not children(class_, Kind.CONSTRUCTOR) and all(field in visible for field in fields):
        yield from (f'{name}::{field.spelling}: field {i}' for i, field in enumerate(fields, 1))


def lines(scope: str, cursor: Cursor) -> Iterator[str]:
    name = f'{scope}::{cursor.spelling}'
    if cursor.availability == AvailabilityKind.NOT_AVAILABLE or cursor.is_anonymous():
        return
    if cursor.kind in FUNCTIONS:
        is_constructor = cursor.kind == Kind.CONSTRUCTOR
        yield from function_lines(scope if is_constructor else name, cursor)
    elif cursor.kind in CLASSES and cursor.is_definition():
        yield f'{name}: type'
        yield from class_lines(name, cursor)
    elif cursor.kind == Kind.ENUM_DECL:
        yield f'{name}: type'
        for enumerator in children(cursor, Kind.ENUM_CONSTANT_DECL):
            yield f'{name}::{enumerator.spelling}: enumerator'
    elif cursor.kind in ALIASES:
        target = cursor.underlying_typedef_type.get_canonical()
        yield f'{name}: alias of {spelled(target)}'
        if spelled(target) == 'std::variant':
            for i in range(target.get_num_template_arguments()):
                yield f'{name}: holds {spelled(target.get_template_argument_type(i))}'
    elif cursor.kind in (Kind.FIELD_DECL, Kind.VAR_DECL):
        yield f'{name}: {spelled(cursor.type)}'
    elif cursor.kind in (Kind.TYPE_ALIAS_TEMPLATE_DECL, Kind.CONCEPT_DECL, Kind.UNEXPOSED_DECL):
        if cursor.spelling.isidentifier():
            yield f'{name}: template'
