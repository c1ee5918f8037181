package ottla;

/** The broker did not start, or refused an operation. A wait whose condition is false throws an AssertionError. */
public final class OttlaException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String code;

    OttlaException(String message, String code) {
        super(message);
        this.code = code;
    }

    OttlaException(String message) {
        this(message, "failed");
    }

    OttlaException(String message, Throwable cause) {
        this(message);
        initCause(cause);
    }

    /** The code of the control API, such as {@code invalid}, {@code failed} or {@code notFound}. */
    public String code() {
        return code;
    }
}
