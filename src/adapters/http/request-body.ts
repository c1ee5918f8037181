/** Resolves to undefined as soon as the body is known to be too large. Rejects if it is incomplete. */
export async function readBody(request: Request, maxBytes: number): Promise<Buffer | undefined> {
  const announced = request.headers.get('content-length');
  if (announced !== null) return Number(announced) > maxBytes ? undefined : Buffer.from(await request.arrayBuffer());
  const chunks: Uint8Array[] = [];
  let length = 0;
  for await (const chunk of (request.body?.values({ preventCancel: true }) ?? []) as AsyncIterable<Uint8Array>) {
    length += chunk.length;
    if (length > maxBytes) return undefined;
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}
