package ottla;

/** An active {@link FaultRule}. Closing it removes it. */
public final class Fault implements AutoCloseable {
    private final Control control;
    private final Json id;

    Fault(Control control, String id) {
        this.control = control;
        this.id = Json.of("fault", id);
    }

    /** Waits until the rule has changed a request, or {@link Wait#count} of them. Returns how many it has changed. */
    public int await(Wait... options) {
        return control.call("fault/wait", id.with(options)).getInt("count");
    }

    @Override
    public void close() {
        control.call("fault/remove", id);
    }
}
