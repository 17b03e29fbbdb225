"""`two_styles SEED STYLE` prints a program with random types, in the style `plain` or `by_hand`.

That program prints all that Troupe makes of its types. The seed alone decides the types and their
values, so both styles must print the same."""

import dataclasses
import random
import sys
from collections.abc import Callable

HEAD = r'''
#include <iostream>

#include "absl/strings/escaping.h"
#include "actors/entity.h"
#include "actors/types/json/json.h"

using namespace troupe::codec;
namespace chrono = std::chrono;

void show(const schema& type, const std::string& bytes) {
  const auto text = to_json(type, bytes, {.is_for_caller = true}).value();
  std::cout << absl::CHexEscape(type.bytes()) << "\n" << absl::CHexEscape(bytes) << "\n" << text
            << "\n" << from_json(type, text).status()
            << json_schemas(type, "m", type, "r", {}) << "\n";
}
'''
MAIN = r'''
  const auto& program = troupe::entity_detail::shard_description<thing>();
  std::cout << program.mistake << absl::CHexEscape(program.types.bytes()) << "\n";
  for (const auto& m : program.public_messages) show(m.message->of_last_field(), "");
}
'''


@dataclasses.dataclass(frozen=True)
class Type:
    name: str
    arguments: Callable[[], str]  # of a constructor, for a new random value
    is_ordered: bool = False

    def value(self) -> str:
        return f'std::type_identity_t<{self.name}>{{{self.arguments()}}}'


@dataclasses.dataclass
class Field:
    name: str
    type: Type
    initial: str
    mark: str


# Each annotation of a field, with the statement of `inspect` that does the same.
MARKS = {'': '', 'formerly_named("was_{0}")': 'troupe::former_name(f, {1}, "was_{0}");',
         'is_required': 'troupe::required_field(f, {1});',
         'is_optional': 'troupe::optional_field(f, {1});',
         'is_removed': 'troupe::removed_field(f, {1});',
         'has_variable_initial_value': 'troupe::variable_initial_value(f, {1});',
         'is_transient': 'TROUPE_TRANSIENT(f, {1});'}
MARKS_OF_PARAMETERS = list(MARKS)[:4]


def annotation(field: Field) -> str:
    return f'[[=troupe::{field.mark.format(field.name)}]] ' if field.mark else ''


def inspect_of(name: str, fields: list[Field]) -> str:
    def place(field: Field) -> str:
        return field.name if field.mark == 'is_removed' else f'x.{field.name}'
    spares = ''.join(f'{f.type.name} {f.name}{{{f.initial}}}; '
                     for f in fields if f.mark == 'is_removed')
    marks = ''.join(MARKS[f.mark].format(f.name, place(f)) for f in fields)
    shown = ', '.join(place(f) for f in fields if f.mark != 'is_transient')
    body = f'{spares}{marks} return TROUPE_FIELDS(f, {shown});'
    return f'auto inspect(auto& f, {name}& x) {{ {body} }}' if fields else ''


class Program:

    def __init__(self, seed: int, is_plain: bool) -> None:
        self.dice, self.is_plain = random.Random(seed), is_plain
        self.lines = ['#include "actors/reflect.h"' if is_plain else '', HEAD]
        self.count = 0
        self.structs: dict[Type, list[Field]] = {}
        self.simple = self.standard_types()
        self.simple += [make() for make in (self.enum, self.strong_id) for _ in range(2)]

    def new_name(self, prefix: str) -> str:
        self.count += 1
        return f'{prefix}{self.count}'

    def standard_types(self) -> list[Type]:
        def one_of(name: str, *values: str) -> Type:
            return Type(name, lambda: self.dice.choice(values), is_ordered=True)
        return [
            *(one_of(f'{sign}int{bits}_t', '0', '7', f'{sign.upper()}INT{bits}_MAX')
              for sign in ('', 'u') for bits in (8, 16, 32, 64)),
            one_of('int64_t', '-1', 'INT64_MIN'), one_of('bool', 'true', 'false'),
            one_of('char', "'a'"), one_of('float', '0.5F'), one_of('double', '-1e300', '0.1'),
            one_of('std::string', '""', '"text"', r'"\xff\""'), one_of('chrono::minutes', '90'),
            one_of('chrono::sys_days', 'chrono::days(20000)'),
            one_of('chrono::year_month_day', '', 'chrono::year(2030) / 1 / 31'),
            one_of('chrono::year_month', 'chrono::year(-5) / 12'),
            one_of('std::vector<std::byte>', '', 'std::byte(0), std::byte(200)'),
            one_of('std::array<std::byte, 2>', 'std::byte(255), std::byte(1)'),
            Type('troupe::json_document', lambda: '*troupe::json_document::parse("[1.0, {}]")')]

    def enum(self) -> Type:
        name = self.new_name('choice')
        mark = '[[=troupe::formerly_named("old")]]' if self.is_plain else ''
        self.lines.append(f'enum class {name} : int16_t '
                          f'{{ a, b {mark}, c = {self.dice.randrange(2, 200)}, d = -3 }};')
        if not self.is_plain:
            self.lines.append(f'std::map<std::string, {name}> former_names({name}) '
                              f'{{ return {{{{"old", {name}::b}}}}; }}')
        return Type(name, lambda: f'{name}::{self.dice.choice("abcd")}', is_ordered=True)

    def strong_id(self) -> Type:
        name, inner = self.new_name('id'), self.key()
        head = (f'[[=troupe::strong_id]] {name} {{' if self.is_plain
                else f'{name} {{ static constexpr bool is_strong_id = true;')
        self.lines.append(f'struct {head} {inner.name} value; '
                          f'auto operator<=>(const {name}&) const = default; }};')
        return Type(name, inner.value, is_ordered=True)

    def key(self) -> Type:
        return self.dice.choice([t for t in self.simple if t.is_ordered])

    def any_type(self, depth: int = 2) -> Type:
        if depth == 0 or self.dice.random() < 0.5:
            return self.dice.choice(self.dice.choice([self.simple, [*self.structs] or self.simple]))
        a, b, key = self.any_type(depth - 1), self.any_type(depth - 1), self.key()
        return self.dice.choice([
            Type(f'std::optional<{a.name}>', lambda: self.dice.choice(['', a.value()])),
            Type(f'std::deque<{a.name}>', lambda: f'{a.value()}, {a.value()}'),
            Type(f'std::array<{a.name}, 2>', lambda: f'{a.value()}, {a.value()}'),
            Type(f'std::set<{key.name}>', lambda: f'{key.value()}, {key.value()}'),
            Type(f'std::map<{key.name}, {a.name}>', lambda: f'{{{key.value()}, {a.value()}}}'),
            Type(f'std::tuple<{a.name}, {b.name}>', lambda: f'{a.value()}, {b.value()}'),
            Type(f'std::variant<{a.name}, {b.name}>',
                 lambda: f'std::in_place_index<1>, {b.value()}')])

    def fields(self, count: int, marks: list[str]) -> list[Field]:
        """The first has no mark, so that each struct stores something."""
        types = [self.any_type() for _ in range(count)]
        return [Field(self.new_name('field'), t, self.dice.choice(['', t.arguments()]),
                      self.dice.choice(['', self.dice.choice(marks)]) if i else '')
                for i, t in enumerate(types)]

    def members(self, fields: list[Field]) -> str:
        return ' '.join(f'{annotation(f) if self.is_plain else ""}{f.type.name} {f.name}'
                        f'{{{f.initial}}};'
                        for f in fields if self.is_plain or f.mark != 'is_removed')

    def add_struct(self) -> None:
        name = self.new_name('record')
        base = self.dice.choice([None, None, self.dice.choice([None, *self.structs])])
        own = self.fields(self.dice.randint(1, 4), list(MARKS))
        if self.dice.random() < 0.2:
            own.append(Field(self.new_name('field'), Type(f'std::vector<{name}>', str), '', ''))
        fields = (self.structs[base] if base else []) + own
        self.lines.append(f'struct {name} {f": {base.name} " if base else ""}'
                          f'{{ {self.members(own)} }};')
        if not self.is_plain:
            self.lines.append(inspect_of(name, fields))

        def arguments() -> str:
            changed = self.dice.choice([f for f in fields if not f.mark])
            return f'[] {{ {name} x; x.{changed.name} = {changed.type.value()}; return x; }}()'
        self.structs[Type(name, arguments)] = fields

    def method(self, name: str, tail: str) -> str:
        """Declares the struct of a message, if the style has one, and returns its handler."""
        fields = self.fields(self.dice.randint(0, 3), MARKS_OF_PARAMETERS)
        for field in fields:
            field.initial = '7' if field.type.name.endswith('_t') else ''
        result = self.any_type().name
        if self.is_plain:
            parameters = [f'{annotation(f)}{"[[=troupe::defaults_to(7)]] " if f.initial else ""}'
                          f'{f.type.name} {f.name}' for f in fields]
            return f'{result} {name}({", ".join(parameters)}) {tail} {{ return {{}}; }}'
        self.lines += [f'struct {name} {{ using result = {result}; {self.members(fields)} }};',
                       inspect_of(name, fields)]
        return f'{result} on(const {name}&) {tail} {{ return {{}}; }}'

    def add_entity(self) -> None:
        state = self.fields(2, [''])
        write, read = self.method('change', ''), self.method('look', 'const')
        timer, task = self.method('tick', ''), self.method('work', 'const')
        key = self.dice.choice(['chrono::year_month_day', 'std::string', 'std::vector<std::byte>'])
        row = f'struct row {{ using key = {key}; }};'
        body = f'using rows = troupe::types<row>; {self.members(state)} {write} {read}'
        if self.is_plain:
            self.lines.append(f'{row} struct worker {{ {task} }};\n'
                              f'struct [[=troupe::http_api]] thing {{ {body} '
                              'using workers = troupe::types<worker>; '
                              f'private: [[=troupe::timer_handler]] {timer} }};')
        else:
            self.lines += [f'{row} struct thing {{ {body} {timer} '
                           'using messages = troupe::types<change, look>; '
                           'using public_messages = messages; using timers = troupe::types<tick>; '
                           'using tasks = troupe::types<work>; };', inspect_of('thing', state)]

    def text(self) -> str:
        for _ in range(8):
            self.add_struct()
        self.add_entity()
        shown = [f'  show(description_of<{t.name}>().with_cpp_names, encode({t.value()}));'
                 for t in self.structs]
        return '\n'.join([*self.lines, 'int main() {', *shown, MAIN])


if __name__ == '__main__':
    print(f'// seed {sys.argv[1]}')
    print(Program(int(sys.argv[1]), sys.argv[2] == 'plain').text())
