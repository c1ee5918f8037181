package ottla.spring;

/** Tells the author of a test about a probable mistake. */
final class Warnings {
    private Warnings() {}

    static void warn(String text) {
        System.getLogger("ottla").log(System.Logger.Level.WARNING, text);
    }
}
