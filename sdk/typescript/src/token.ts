import { accessSync, constants, readFileSync, statSync } from "node:fs";
import { InvalidRequest } from "./errors";

export const TOKEN_FILE = "MISO_TOKEN_FILE";

const MAX_BYTES = 64 * 1024;
const OTHERS_READ = 0o004;

/** Returns the token in a file. Throws {@link InvalidRequest} if there is none, or if other users can read the file. */
export function readToken(file: string): string {
  if (file.startsWith("eyJ")) {
    throw invalid("the value is a token, not a path. Save the token in a file, and pass the path of that file");
  }
  const { size, mode } = reading(file, () => statSync(file));
  if (size > MAX_BYTES) {
    throw invalid(`${file} is larger than ${MAX_BYTES} bytes, so it is not a token file`);
  }
  // A token consists of printable ASCII. Dropping all other bytes removes byte order marks, the zero bytes of UTF-16, line
  // breaks and spaces, so the file may be saved by any editor.
  const token = reading(file, () => readFileSync(file, "latin1")).replace(/[^!-~]/g, "");
  if (!token) {
    throw invalid(`${file} contains no token. Create one with 'miso ca function'`);
  }
  if (process.platform !== "win32" && mode & OTHERS_READ && isWritable(file)) {
    throw invalid(`${file} is readable by all users of this machine. Run 'chmod 600 ${file}'`);
  }
  return token;
}

function reading<T>(file: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw invalid(`cannot read ${file}: ${(error as Error).message}`);
  }
}

/** The permissions of a read-only file, such as a mounted secret, are the platform's decision. */
function isWritable(file: string): boolean {
  try {
    accessSync(file, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}

function invalid(message: string): InvalidRequest {
  return new InvalidRequest(TOKEN_FILE, `${TOKEN_FILE}: ${message}`);
}
