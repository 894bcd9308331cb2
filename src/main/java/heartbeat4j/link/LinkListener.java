package heartbeat4j.link;

/**
 * Hears what happens on the links. It is called on the links' own threads, for one link in order,
 * and must return at once, usually by handing over to a queue.
 */
public interface LinkListener {
    /** Called first on each thread on which packets come or go, so that it can be made urgent. */
    default void carries() {}

    void packet(Datagram packet);

    /** The link works, for the first time or again; told once per change. */
    void opened(Link link);

    /** The link does not work, or only in part; told once per change, while retries go on. */
    void failed(Link link, LinkFailure failure);
}
