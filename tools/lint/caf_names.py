"""CI has no CAF 1.x, so these checks find in the text what would not build or work there."""

import re
from collections.abc import Iterator

from tools.lint import cpp_text

COMMON = 'actors/runtime/compat/common_names.txt'
TYPE_IDS = 'actors/protocol/messages/type_ids.h'
ENTITY_TYPE_IDS = ('actors/entities/handle/changes.h', 'actors/entities/program/keys.h',
                   'actors/entities/program/run_listing.h')

# Those in testing/ are programs for CAF 0.17 that must keep working as they are.
_EXEMPT = ('actors/runtime/', 'tools/package/built_with.h',
           'testing/host/', 'testing/released/')
_NAME = re.compile(r'\bcaf(?:::\w+)+|\b(?:TROUPE_)?CAF_[A-Z0-9_]+')
_HEADER = re.compile(r'^#include ["<](caf/[^">]+)', re.MULTILINE)
_MEMBER = re.compile(
    r'(?:\.|->)(?:render|add_message_type|add_error_category|message_types|num_workers)\b'
    r'|(?<=system)(?:_|\(\))?\.groups\b'
    r'|\bself_?->state\b|_atom::value\b|\bstateful_base\b|\bis_caf_1\b'
    r'|\bInspector::(?:result_type|reads_state|writes_state)\b|\bmove_content_to_message\b')
_SETTING = re.compile(
    r'\b(?:set|get_or|get_if<\w+>)\((?:[^",]*, )?"(?:scheduler|middleman|work-stealing)\.')
_SIGNATURE = re.compile(r'\b(?:reacts_to|replies_to|with)<([a-z_:]+)>')

Found = Iterator[tuple[str, int, str]]


def _sources(texts: dict[str, str]) -> Iterator[tuple[str, str]]:
    for path, text in texts.items():
        if path.endswith(('.h', '.cc')) and not path.startswith(_EXEMPT):
            yield path, text


def only_common_names(texts: dict[str, str]) -> Found:
    """What only one version has belongs into actors/runtime/compat."""
    common = set(texts[COMMON].splitlines())
    for path, text in _sources(texts):
        code = cpp_text.code_only(text)
        unknown = [(m.start(), m[0]) for m in _NAME.finditer(code) if m[0] not in common]
        unknown += [(m.start(), m[1]) for m in _HEADER.finditer(text) if m[1] not in common]
        for at, name in unknown:
            yield path, cpp_text.line_of(text, at), (
                f'{name}: use actors/runtime/compat, or add it to {COMMON} '
                'if --config=caf1 builds')
        for m in (*_MEMBER.finditer(code), *_SETTING.finditer(text)):
            yield path, cpp_text.line_of(text, m.start()), (
                f'{m[0]} is for one version of CAF: use actors/runtime/compat')


def messages_have_type_ids(texts: dict[str, str]) -> Found:
    """Each type in the signature of one of the library's actors is in the list."""
    lists = texts[TYPE_IDS] + ''.join(texts.get(path, '') for path in ENTITY_TYPE_IDS)
    listed = set(re.findall(r'\w+', cpp_text.code_only(lists)))
    for path, text in _sources(texts):
        if not path.startswith('actors/') or path.endswith('_test.cc'):
            continue
        for m in _SIGNATURE.finditer(cpp_text.code_only(text)):
            name = m[1].rpartition(':')[2].removesuffix('_ptr')
            if name not in listed and name != 'value':
                yield path, cpp_text.line_of(text, m.start()), f'{m[1]} is not in {TYPE_IDS}'
