import assert from "node:assert/strict";
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { readToken } from "../src/token";

const TOKEN = "eyJhbGciOiJFUzI1NiJ9.eyJzdWIiOiJmIn0.a-b_c";

function fileWith(t: TestContext, content: string | Buffer): string {
  const directory = mkdtempSync(join(tmpdir(), "miso-token-"));
  t.after(() => rmSync(directory, { recursive: true }));
  const file = join(directory, "token");
  writeFileSync(file, content, { mode: 0o600 });
  return file;
}

for (const [encoding, content] of [
  ["ASCII", TOKEN],
  ["CRLF and spaces", ` ${TOKEN}\u00a0\r\n\r\n`],
  ["wrapped lines", `${TOKEN.slice(0, 20)}\r\n${TOKEN.slice(20)}\r\n`],
  ["UTF-8 with a BOM", `\ufeff${TOKEN}\n`],
  ["UTF-16LE with a BOM", Buffer.from(`\ufeff${TOKEN}\r\n`, "utf16le")],
  ["UTF-16BE with a BOM", Buffer.from(`\ufeff${TOKEN}\r\n`, "utf16le").swap16()],
  ["UTF-16LE without a BOM", Buffer.from(TOKEN, "utf16le")],
] as const) {
  test(`a token file is read in ${encoding}`, (t) => assert.equal(readToken(fileWith(t, content)), TOKEN));
}

test("an unusable token file is rejected with the reason, and without the token", (t) => {
  const open = fileWith(t, TOKEN);
  chmodSync(open, 0o644);
  for (const [file, reason] of [
    [fileWith(t, "\ufeff\r\n"), /contains no token/],
    [fileWith(t, TOKEN.repeat(2_000)), /larger than 65536 bytes/],
    [`${open}.missing`, /cannot read .*ENOENT/],
    [open, /chmod 600/],
    [TOKEN, /a token, not a path/],
  ] as const) {
    assert.throws(() => readToken(file), { name: "InvalidRequest", field: "MISO_TOKEN_FILE", message: reason });
    assert.throws(() => readToken(file), ({ message }: Error) => !message.includes(TOKEN));
  }
});
