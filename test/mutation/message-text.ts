// A Stryker plugin that excludes message text from mutation. The golden tests cover the wording.

/** The parts of a Babel syntax node that identify message text. */
interface SyntaxNode {
  readonly type: string;
  readonly quasis?: readonly { readonly value: { readonly raw: string } }[];
  readonly key?: { readonly name?: string };
  readonly id?: { readonly name?: string } | null;
}

const textProperties = ['message', 'fix', 'reason'];

function isMessageText({ type, quasis = [], key, id }: SyntaxNode): boolean {
  switch (type) {
    case 'TemplateLiteral':
      return quasis.some(({ value }) => /[a-z] | [a-z]/i.test(value.raw));
    case 'ObjectProperty':
      return textProperties.includes(key?.name ?? '');
    case 'VariableDeclarator':
      return textProperties.includes(id?.name ?? '');
    default:
      return false;
  }
}

export const strykerPlugins = [
  {
    kind: 'Ignore',
    name: 'message-text',
    value: {
      shouldIgnore: ({ node }: { readonly node: SyntaxNode }): string | undefined =>
        isMessageText(node) ? 'message text' : undefined,
    },
  },
];
