"""Each check accepts good samples and refuses bad ones."""

import unittest

from tools.lint import checks, cpp_text

LONG_BODY = 'x();\n' * 70


class ChecksTest(unittest.TestCase):

    def refuses(self, check, path, text, line=1):
        self.assertEqual([found for found, _ in check(path, text)], [line], text[:80])

    def accepts(self, check, path, text):
        self.assertEqual(list(check(path, text)), [], text[:80])

    def test_a_long_file_is_a_hint_and_no_fault(self):
        check = checks.long_file
        self.refuses(check, 'a/b.cc', '\n' * 401, line=401)
        self.accepts(check, 'a/b.cc', '\n' * 400)
        self.accepts(check, 'a/b.md', '\n' * 401)
        for fault in checks.FILE_CHECKS:
            self.accepts(fault, 'a/b.cc', '\n' * 401)

    def test_many_members_are_a_hint_and_no_fault(self):
        check = checks.class_members

        def body(members):
            return '{\n' + 'std::map<int, void()> m_;\n' * members + '};\n'

        self.refuses(check, 'a.h', 'class s ' + body(26))
        for fault in checks.FILE_CHECKS:
            self.accepts(fault, 'a.h', 'class s ' + body(26))
        self.refuses(check, 'a.h', 'struct t {\nclass s final : b<f(1)> ' + body(26) + '};', 2)
        self.accepts(check, 'a.h', 'class s ' + body(25) + 'class t ' + body(25))
        self.accepts(check, 'a.h', 'struct options {\n' + 'int plain;\n' * 26 + '};\n')

    def test_operators_are_no_statements(self):
        check = checks.operators_are_no_statements
        for bad in ('a ? f() : g();', 'f(), g();', 'a = 1, b = 2;', 'return f(), true;',
                    'if (a == b) c == d ? f() : g();', 'if (a) {} else f(x{}), g();',
                    'h([&] { f(), g(); });', 'switch (a) { case b::c: f(), g(); }',
                    'a = b{1}, f();'):
            self.refuses(check, 'a.cc', 'void f() {\n' + bad + '\n}', line=2)
        for good in ('x = a ? b : c;', 'x += a ? b : c;', 'return a ? f() : g();', 'int a, b;',
                     'std::map<a, std::pair<b, c>> m, n;', 'f<a, b>(c, d ? e : g);',
                     'for (i = 0, j = 0;; ++i, ++j) f();', 'out << a ? b : c;', 'f("a, b?");',
                     'const auto [a, b] = f();', 'return {a, b};', 'return std::pair<a, b>();'):
            self.accepts(check, 'a.cc', 'void f() {\n' + good + '\n}')
        self.accepts(check, 'a.h', 'class s : a, b { s() : c_{1}, d_(2) {} int c_, d_; };')

    def test_members_are_told_from_functions(self):
        text = """
            class s {
             public:
              s() : a_{1}, b_(2), c_{3} { d_ = 4; }
              void f(int a_);
              s& operator=(const s&) = delete;
             private:
              int a_, b_;
              std::function<void(int)> c_{[] { return; }};
              alignas(64) char d_[10] ABSL_GUARDED_BY(m_);
              unsigned e_ : 3;
            };"""
        self.assertEqual(list(cpp_text.classes(text)), [(2, 's', ['a_', 'b_', 'c_', 'd_', 'e_'])])

    def test_function_length(self):
        check = checks.function_length
        constructor = 'namespace n {\nstruct s : t<int> {\n  s()\n : a{1}, b{2} {\n'
        self.refuses(check, 'a.cc', 'void f() {\n' + LONG_BODY + '}\n')
        self.refuses(check, 'a.cc', constructor + LONG_BODY + '}\n};\n}\n', line=3)
        self.refuses(check, 'a.cc', '#define X {\nTEST(A, B) {\n' + LONG_BODY + '}\n', line=2)
        self.refuses(check, 'a.cc', 'template <class T>\nint f(T x) {\n' + LONG_BODY + '}\n')
        self.accepts(check, 'a.cc', 'void f() {\n' + 'x();\n' * 68 + '}\n')
        self.accepts(check, 'a.cc', 'namespace n {\n' + 'void f() {}\n' * 90 + '}\n')
        self.accepts(check, 'a.cc', 'class s : t<void()> {\n' + 'int f();\n' * 90 + '};\n')
        nested = 'class s {\n private:\n  struct t : u<v()> {\n'
        self.accepts(check, 'a.cc', nested + 'int i;\n' * 90 + '};\n};\n')
        self.accepts(check, 'a.cc', 'int table[] = {\n' + '1,\n' * 90 + '};\n')

    def test_functions_see_through_literals(self):
        f = 'void f() {\n  g("}", \'}\', R"(})", 1\'000);  // }\n  if (x) {\n  }\n}\n'
        self.assertEqual(list(cpp_text.functions(f + 'int g() { return 1; }\n')), [(1, 5), (6, 6)])

    def test_core_is_pure(self):
        check, path = checks.core_is_pure, 'actors/core/vote.cc'
        for bad in ('auto t = clock::now();', 'std::random_device d;', 'std::thread t;',
                    'std::mutex m;', 'std::shared_mutex m;', 'std::this_thread::yield();',
                    'usleep(1);', '#include <caf/fwd.hpp>', '#include "caf/fwd.hpp"',
                    '#include <fstream>', '#include <sys/stat.h>'):
            self.refuses(check, path, bad)
            self.accepts(check, 'actors/protocol/server/server.cc', bad)
        self.accepts(check, path, 'void tick(time_point now);  // never now()\n#include <map>\n')

    def test_then_has_error_handler(self):
        check = checks.then_has_error_handler
        self.refuses(check, 'a.cc', 'self->request(a, t, b)\n  .then([=](x m) { f(m, 1); });', 2)
        self.refuses(check, 'a.cc', 'p->then(on_ok);')
        self.accepts(check, 'a.cc', 'r.then([=](x m) { f(m); },\n [=](const error& e) { g(e); });')
        self.accepts(check, 'a.cc', '// r.then(f);\n')

    def test_tests_never_sleep(self):
        check = checks.tests_never_sleep
        for bad in ('std::this_thread::sleep_for(1ms);', 'usleep(10);', 'sleep(1);',
                    'absl::SleepFor(d);'):
            self.refuses(check, 'a/b_test.cc', bad)
            self.refuses(check, 'testing/b.h', bad)
            self.accepts(check, 'a/b.cc', bad)
        self.accepts(check, 'a/b_test.cc', '// no sleep(1) here\n')
        self.accepts(check, 'a/b_test.cc', 'w.sleep("the step of a workflow", 1h);')

    def test_ctl_escapes_its_output(self):
        check = checks.ctl_escapes_its_output
        for bad in ('std::cerr << key;', 'std::fprintf(stderr, "%s", key);'):
            self.refuses(check, 'tools/ctl/keys/a.cc', bad)
            self.accepts(check, 'tools/ctl/common/command.cc', bad)
        self.accepts(check, 'tools/ctl/keys/a.cc', 'print(key);')

    def test_nothing_left_over(self):
        check = checks.nothing_left_over
        for word in ('TO' + 'DO', 'FIX' + 'ME', 'XX' + 'X'):
            self.refuses(check, 'a.h', f'// {word}: later')
            self.refuses(check, 'tools/bazel', f'# {word}')
        self.accepts(check, 'a.h', 'int XXXL = autodoc;')

    def test_no_host_paths(self):
        check = checks.no_host_paths
        for bad in ('see /work/main', 'in `/tmp/x`', 'cd /home/me', 'in /tmp.'):
            self.refuses(check, 'README.md', bad)
        for good in ('/var/lib/troupe', '$HOME/work/x', 'http://host/home', '/usr/include',
                     '/workspace', 'a/tmp/b'):
            self.accepts(check, 'README.md', good)

    def test_folders_without_readme(self):

        def lacking(*paths):
            return list(checks.folders_without_readme(paths))

        self.assertEqual(lacking('a/BUILD.bazel', 'BUILD.bazel', 'README.md'), ['a'])
        self.assertEqual(lacking('a/BUILD.bazel', 'a/README.md', 'BUILD.bazel'), ['.'])
        self.assertEqual(lacking('b/x.cc', 'b/c/BUILD.bazel', 'b/README.md'), [])
        self.assertEqual(lacking('b/c/d/BUILD.bazel', 'b/README.md'), ['b/c/d'])

    def test_joined_names(self):
        own = 'namespace {\n\nint twice(int n) {\n  return 2 * n;\n}\n\n}  // namespace\n'

        def problems(other, name='d/b.cc', joined='as_one(["a.cc", "b.cc"])'):
            return [(path, line) for path, line, _ in checks.joined_names(
                {'d/BUILD.bazel': f'srcs = {joined},', 'd/a.cc': own, name: other})]

        for bad in ('\nint n = twice(1);', '\nint twice(double d);'):
            self.assertEqual(problems(bad), [('d/b.cc', 2)])
        for good in ('int n = x.twice(1);', 'int n = x::twice(1);', '// twice(1)', 'int twice;'):
            self.assertEqual(problems(good), [])
        self.assertEqual(problems('int n = twice(1);', joined='["a.cc", "b.cc"]'), [])
        self.assertEqual(
            problems('int n = twice(1);', 'd/b_test.cc', 'as_one(["a.cc", "b_test.cc"])'), [])

    def test_names_are_also_kept_apart_in_the_units_of_cmake(self):
        own = 'namespace {\n\nint twice(int n);\n\n}  // namespace\n'
        for units, count in ('"d/a.cc\n    d/b.cc"', 1), ('"d/a.cc"\n  "d/b.cc"', 0):
            texts = {'c/files.cmake': units, 'd/a.cc': own, 'd/b.cc': 'int n = twice(1);'}
            self.assertEqual(len(list(checks.joined_names(texts))), count, units)

    def test_types_defined_twice(self):
        def problems(*scopes):
            def header(names):
                return (''.join(f'namespace {name} {{\n'.replace('  ', ' ') for name in names)
                        + 'struct a {\n};\n' + '}  // namespace\n' * len(names))
            return [(path, line) for path, line, _ in checks.types_defined_twice(
                {'x.h': header(['troupe', 'kv']), 'y.h': header(scopes)})]

        self.assertEqual(problems('troupe::kv'), [('y.h', 2)])
        self.assertEqual(problems('troupe'), [])
        self.assertEqual(problems('troupe::kv', ''), [])

    def test_folder_cycles(self):
        texts = {'a/x.h': '#include "b/y.h"', 'b/y_test.cc': '#include "a/x.h"'}
        self.assertEqual(list(checks.folder_cycles(texts)), [])
        self.assertEqual(len(list(checks.folder_cycles({**texts, 'b/y.h': '#include "a/x.h"'}))), 1)

    def test_public_includes(self):
        def problems(name):
            texts = {'a/x.h': f'#include "{name}"', 'b/y.h': '', 'a/private.h': ''}
            return len(list(checks.public_includes(texts, {'a/x.h', 'b/y.h'})))

        self.assertEqual([problems(name) for name in ('../b/y.h', 'b/y.h', 'private.h')], [0, 1, 1])

    def test_lone_headers(self):
        texts = {'new.cc': '#include "old.h"', 'old.h': '#include "seen.h"', 'seen.h': '',
                 'old.cc': '#include "lone.h"', 'lone.h': ''}
        self.assertEqual(checks.lone_headers(texts, {'old.h', 'old.cc'}), {'lone.h'})

    def test_scenarios(self):

        def problems(code, tests):
            table = f'| | what | tests |\n| 7 | x | `{tests}` |\n| 8 | y | with snapshots |\n'
            return [(path, line) for path, line, _ in checks.scenarios(
                {'a_test.cc': code + 'TEST(a_test, a_rule) {}', checks.SCENARIOS: table})]

        for good in ('', '// Scenario 7.\n', '// Scenarios 7 and 8.\n', '// Scenarios 7,\n// 8.\n'):
            self.assertEqual(problems(good, 'a_test.a_rule'), [])
        for bad in ('// Scenario 9: x', '// Scenarios 7, 9.', '// Scenarios 7,\n  // 9.',
                    '// (scenarios 7-9)'):
            self.assertEqual(problems(bad + '\n', 'a_test.a_rule'), [('a_test.cc', 1)])
        self.assertEqual(problems('', 'a_test.no_rule'), [(checks.SCENARIOS, 2)])


if __name__ == '__main__':
    unittest.main()
