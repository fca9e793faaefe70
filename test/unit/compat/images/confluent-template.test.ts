// Tests which lines of a Jinja template count as literal.
import { expect, it } from 'vitest';
import { readLiteralEntries } from '../../../../src/compat/images/confluent-template.ts';

it.each([
  ['an expression', "b={{ env['B'] }}\nserver.{{ id }}=zk:1:2"],
  ['an expression on several lines', '{{ format(\nb=2\n) }}'],
  ['a comment', '{# off:\nb=2\n#}\n# c=3'],
  ['a statement', "{% set keys = {\n  'B': 'b',\nc=3\n} -%}"],
  ['a condition', "{% if env['B'] %}\nb=2\n{% else %}\nb=3\n{% endif %}"],
  ['a condition on one line', '{%- if b -%}b=2{%- endif -%}\nc={% if c %}true{% endif %}'],
  ['nested blocks', '{% for b in list %}\n{% if b %}\nb=2\n{% endif %}\nc=3\n{% endfor %}'],
  ['a block assignment', '{% set text %}\nb=2\n{% endset %}'],
  ['a macro', '{% macro line(c=3) %}\nb=2\n{% endmacro %}'],
])('reads only the lines around %s', (_, jinja) => {
  expect(readLiteralEntries(`a=1\n${jinja}\nz=26{# a comment #}\n`)).toEqual([
    ['a', '1'],
    ['z', '26'],
  ]);
});
