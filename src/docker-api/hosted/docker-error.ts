/** Ends a request with a status and a message. The status 501 stands for what Ottla cannot honour. */
export class DockerError extends Error {
  override name = 'DockerError';
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}
