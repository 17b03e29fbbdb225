"""Writes what a program's --help says as a man page, or as completion for bash or zsh."""

import dataclasses
import re
import subprocess
import sys


@dataclasses.dataclass
class Flag:
    name: str
    standard: str  # its default, or ''
    text: str

    @property
    def is_switch(self) -> bool:
        return self.standard in ('true', 'false')


@dataclasses.dataclass
class Help:
    usage: list[str]
    commands: list[str]
    flags: list[Flag]


def read_help(program: str) -> Help:
    """`  --NAME (DEFAULT)` and a line of text below it are a flag; a line `  WORD…` before the
    flags is a command."""
    said = subprocess.run([program, '--help'], check=True, capture_output=True, text=True).stdout
    usage, flags = said.split('\nFlags:\n')
    listed = usage.partition('\nExit codes:')[0]
    commands = re.findall(r'^  ([a-z-]+)', listed, re.MULTILINE)
    found = re.findall(r'^  --(\w+)(?: \((.*)\))?\n      (.*)$', flags, re.MULTILINE)
    return Help(usage.strip('\n').split('\n'), commands, [Flag(*flag) for flag in found])


def roff(text: str) -> str:
    """Returns `text` as troff prints it: minus signs, and no line that it takes for a request."""
    text = text.replace('\\', '\\e').replace('-', '\\-').replace('…', '...')
    return '\\&' + text if text.startswith(('.', "'")) else text


def man_page(name: str, about: str, said: Help, more: str) -> str:
    command = ' \\fICOMMAND\\fR [\\fIARGUMENT\\fR...]' if said.commands else ''
    lines = [f'.TH {name.upper()} 1 "" Troupe', '.SH NAME', f'{name} \\- {roff(about)}',
             '.SH SYNOPSIS', f'.B {name}', '[\\fIFLAG\\fR...]' + command, '.SH DESCRIPTION']
    for line in said.usage:
        is_command = line.startswith('  ')
        lines += ['.br', f'\\ \\ {roff(line.strip())}'] if is_command else ['.PP', roff(line)]
    lines.append('.SH OPTIONS')
    for flag in said.flags:
        standard = f' ({roff(flag.standard)})' if flag.standard else ''
        lines += ['.TP', f'\\fB\\-\\-{flag.name}\\fR{standard}', roff(flag.text)]
    lines += ['.TP', '\\fB\\-\\-help\\fR, \\fB\\-\\-version\\fR', 'print that and exit']
    return '\n'.join(lines) + '\n' + more


def bash_completion(name: str, said: Help) -> str:
    """Behind a flag's '=', and behind a command, files are offered."""
    function = '_' + name.replace('-', '_')
    flags = ' '.join(f'--{flag.name}' + ('' if flag.is_switch else '=') for flag in said.flags)
    commands = ' '.join(said.commands)
    return f"""\
{function}() {{
  if [[ $2 == -* ]]; then
    mapfile -t COMPREPLY < <(compgen -W '{flags} --help --version' -- "$2")
    if [[ ${{COMPREPLY[0]-}} == *= ]]; then compopt -o nospace; fi
  elif [[ $2 != = && $3 != = ]]; then
    local word commands=' {commands} '
    for word in "${{COMP_WORDS[@]:1:COMP_CWORD-1}}"; do
      if [[ $commands == *" $word "* ]]; then return; fi
    done
    mapfile -t COMPREPLY < <(compgen -W "$commands" -- "$2")
  fi
}}
complete -o default -F {function} {name}
"""


def zsh_completion(name: str, said: Help) -> str:
    lines = [f'#compdef {name}', '_arguments --help --version \\']
    for flag in said.flags:
        text = re.sub(r'([\[\]:\\])', r'\\\1', flag.text).replace("'", "'\\''")
        rest = f'[{text}]' if flag.is_switch else f'=[{text}]:value:_files'
        lines.append(f"  '--{flag.name}{rest}' \\")
    if said.commands:
        lines.append(f"  '1:command:({' '.join(said.commands)})' \\")
    lines.append("  '*:argument:_files'")
    return '\n'.join(lines) + '\n'


def main() -> None:
    program, name, about, more, page, bash, zsh = sys.argv[1:]
    said = read_help(program)
    with open(more, encoding='utf-8') as file:
        written = {page: man_page(name, about, said, file.read()),
                   bash: bash_completion(name, said),
                   zsh: zsh_completion(name, said)}
    for path, text in written.items():
        with open(path, 'w', encoding='utf-8') as out:
            out.write(text)


if __name__ == '__main__':
    main()
