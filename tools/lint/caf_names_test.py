"""The checks for CAF 1.x accept good samples and refuse bad ones."""

import unittest

from tools.lint import caf_names

LISTS = {caf_names.COMMON: '# both\ncaf::actor\ncaf/actor.hpp\n',
         caf_names.TYPE_IDS: 'type_list<struct propose, struct outcome>; // not yet: vote'}


def lines(check, text, path='actors/a.cc'):
    return [line for _, line, _ in check({**LISTS, path: text})]


class CafNamesTest(unittest.TestCase):

    def test_what_only_one_version_has_is_refused_outside_the_compatibility_folder(self):
        for text in ('caf::atom("a");', '#include "caf/atom.hpp"', 'system.render(e);',
                     'self->state.x = 1;', '#if CAF_VERSION > 1', '#if TROUPE_CAF_1',
                     'config.set("scheduler.max-threads", 1);', 'send(a, ok_atom::value);',
                     'get_or(config(), "middleman.workers", 1);'):
            self.assertEqual(lines(caf_names.only_common_names, '\n' + text), [2], text)
            self.assertEqual(lines(caf_names.only_common_names, text, 'actors/runtime/a.h'), [])

    def test_common_names_and_comments_are_accepted(self):
        text = ('#include "caf/actor.hpp"\ncaf::actor a;  // no caf::atom\n'
                'set(compat::setting("scheduler.max-threads"), 1);')
        self.assertEqual(lines(caf_names.only_common_names, text), [])

    def test_a_message_without_a_type_id_is_refused(self):
        check = caf_names.messages_have_type_ids
        self.assertEqual(lines(check, 'replies_to<propose>::with<outcome>'), [])
        self.assertEqual(lines(check, 'replies_to<propose>::with<vote>\nreacts_to<newer>'), [1, 2])


if __name__ == '__main__':
    unittest.main()
