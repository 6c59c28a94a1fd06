#!/usr/bin/env bash
# Generates the lexer and the parser from Sql.g4. The result is committed, so that a build does not need Node.js.
set -euo pipefail
cd "$(dirname "$0")"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cp Sql.g4 "$work"
(
  cd "$work"
  npm install --silent --no-audit --no-fund --prefix . antlr-ng@1.0.10
  node_modules/.bin/antlr-ng -Dlanguage=CSharp --package Platform.Sql.Parsing --generate-listener false --generate-visitor false -o out Sql.g4
)
mkdir -p Generated
for class in SqlLexer SqlParser; do
  sed -E -e 's/^public partial class/internal partial class/' -e '/CLSCompliant/d' -e 's|^// Generated from .*|// Generated from Sql.g4 by generate.sh.|' \
    -e 's/[[:space:]]+$//' "$work/out/$class.cs" > "Generated/$class.g.cs"
done
