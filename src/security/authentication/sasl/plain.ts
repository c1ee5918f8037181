import { refused, type SaslMechanism, type SaslStep } from './exchange.ts';
import { isSameText } from './same-text.ts';

/** PLAIN (RFC 4616): the client sends its name and password. */
export function plain(passwordOf: (user: string) => string | undefined): SaslMechanism {
  return () => ({ next: (token) => check(token.toString('utf8'), passwordOf) });
}

function check(text: string, passwordOf: (user: string) => string | undefined): SaslStep {
  const parts = text.split('\0', 4);
  const [authorizationId = '', user = '', password = ''] = parts;
  const refuse = (message: string): SaslStep => refused(message, { message, user });
  if (parts.length !== 3) {
    const message = `Invalid SASL/PLAIN response: expected 3 tokens, got ${parts.length}`;
    return refused(message, { message });
  }
  if (user === '') return refuse('Authentication failed: username not specified');
  if (password === '') return refuse('Authentication failed: password not specified');
  const expected = passwordOf(user);
  // Compares passwords for unknown users too, so that the response time does not reveal whether a user exists.
  if (!isSameText(password, expected ?? '') || expected === undefined)
    return refuse('Authentication failed: Invalid username or password');
  if (authorizationId !== '' && authorizationId !== user)
    return refuse('Authentication failed: Client requested an authorization id that is different from username');
  return { kind: 'signed in', answer: Buffer.alloc(0), user };
}
