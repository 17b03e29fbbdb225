"""`record VERSION` writes what the tree's supported API adds to that of the other releases."""

import re
import sys
from pathlib import Path

from testing.released.api import promises
from testing.released.api.headers import Headers
from tools.docs import api_reference
from tools.lint import source_tree

# The manual has programs use these headers and names, but no supported signature leads to them.
# Those that it writes as `a::b` or `a_b` need no entry.
DOCUMENTED = (
    'TROUPE_FIELDS', 'TROUPE_MESSAGE_TYPES', 'actors/protocol/board/until.h', 'actors/cow_map.h',
    'actors/member_options.h', 'actors/protocol/messages/errors.h',
    'actors/replicated/types/client.h', 'actors/replicated/effects/effects.h',
    'actors/session_storage.h', 'actors/system_config.h',
    'proto/ids.h', 'troupe::configure', 'troupe::entity_effects', 'troupe::entity_keys',
    'troupe::entity_limits', 'troupe::entry_of', 'troupe::fields', 'troupe::group_identity',
    'troupe::list_entities', 'troupe::propose', 'troupe::read', 'troupe::response',
    'troupe::types')
# These define types that the supported headers only declare.
NOT_INCLUDED = ('actors/command_format.h',)
# These pages name internals.
NOT_FOR_PROGRAMS = ('architecture', 'contributing', 'glossary', 'older-releases', 'upgrade')


def manual(root: str) -> str:
    pages = [Path(root, 'README.md'), *Path(root).glob('tools/docs/**/*.md')]
    return ''.join(page.read_text('utf-8') for page in pages if page.stem not in NOT_FOR_PROGRAMS)


def supported_api() -> set[str]:
    cells = re.findall(r'^\| (`//.*?) \|', source_tree.read('tools/docs/layers/embedding.md'), re.M)
    targets = {f'{label}: target' for label in re.findall(r'//[\w/:]+', ' '.join(cells))}
    headers = Headers(source_tree.ROOT, [*api_reference.supported_headers(), *NOT_INCLUDED])
    return targets | headers.promised(DOCUMENTED, promises.is_excepted, manual(source_tree.ROOT))


def record(version: str) -> None:
    others = [lines for release, lines in promises.recorded().items() if release != version]
    added = sorted(supported_api().difference(*others))
    file = promises.HERE / f'releases/{version}.txt'
    file.write_text(''.join(f'{line}\n' for line in added), 'utf-8')


if __name__ == '__main__':
    if len(sys.argv) != 2 or not re.fullmatch(r'\d+\.\d+\.\d+', sys.argv[1]):
        sys.exit(__doc__)
    record(sys.argv[1])
