package io.distlock.lock;

import io.distlock.concurrent.Retainable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The locks that a piece of work holds, so that it may enter them again. Ownership is never derived from a thread; a
 * thread only carries a context while a {@link Scope} is open, and reactive code carries it in its own context.
 *
 * <pre>{@code
 * try (LockHandle lock = locks.acquire(request); LockContext.Scope scope = lock.bind()) {
 *     locks.acquire(request).close(); // enters the lock again, no call to the store
 * }
 * }</pre>
 *
 * <p>Immutable. Scopes of one thread may end in any order.
 */
public final class LockContext {

    private static final LockContext EMPTY = new LockContext(HandleTree.EMPTY, 0, null, null);

    /** Has no initial value, which would keep an undeployed application's class loader alive on the container's threads. */
    private static final ThreadLocal<@Nullable LockContext> CURRENT = new ThreadLocal<>();

    /** All handles; empty if there is only the innermost, as nearly always. */
    private final HandleTree tree;

    /** How many handles were ever added on the way here. */
    private final int added;

    /** Null if there is none, or another one has to be looked for. */
    private final @Nullable LockHandle innermost;

    /** What this context has the innermost handle more than; null after one was taken away. */
    private final @Nullable LockContext outer;

    private LockContext(HandleTree tree, int added, @Nullable LockHandle innermost, @Nullable LockContext outer) {
        this.tree = tree;
        this.added = added;
        this.innermost = innermost;
        this.outer = outer;
    }

    /** The context of the calling thread. */
    public static LockContext current() {
        return Objects.requireNonNullElse(CURRENT.get(), EMPTY);
    }

    /** A context without locks. */
    public static LockContext empty() {
        return EMPTY;
    }

    /** This context and one more handle, which becomes the innermost. */
    public LockContext with(LockHandle handle) {
        Objects.requireNonNull(handle, "handle");
        return new LockContext(isEmpty() ? HandleTree.EMPTY : add(all(), handle, added), added + 1, handle, this);
    }

    /** This context without one of its handles. */
    public LockContext without(LockHandle handle) {
        if (tree == HandleTree.EMPTY) {
            return handle == innermost ? EMPTY : this;
        }
        HandleTree fewer = tree;
        for (int hash : hashes(handle)) {
            fewer = fewer.without(hash, handle, 0);
        }
        return fewer == HandleTree.EMPTY
                ? EMPTY
                : new LockContext(fewer, added, handle == innermost ? null : innermost, null);
    }

    /** The handle that was bound last. */
    public Optional<LockHandle> innermost() {
        return innermost == null ? handles().stream().findFirst() : Optional.of(innermost);
    }

    Optional<LockHandle> innermostInUse() {
        return innermost().map(last -> Retainable.running(this, last) instanceof LockHandle running ? running : last);
    }

    /** All handles, the innermost first. */
    public List<LockHandle> handles() {
        if (tree == HandleTree.EMPTY) {
            return innermost == null ? List.of() : List.of(innermost);
        }
        List<LockHandle> handles = new ArrayList<>();
        LockContext rest = this;
        while (rest.outer != null && rest.innermost != null) {
            handles.add(rest.innermost);
            rest = rest.outer;
        }
        List<HandleTree.Entry> entries = new ArrayList<>();
        rest.tree.addTo(entries, HandleTree.EMPTY);
        handles.addAll(innermostFirst(entries));
        return Collections.unmodifiableList(handles);
    }

    /** The handles of one lock, the innermost first. Costs the same however many other locks there are. */
    public List<LockHandle> handles(LockKey key) {
        if (tree == HandleTree.EMPTY) {
            return innermost != null && innermost.keys().contains(key) ? List.of(innermost) : List.of();
        }
        int hash = key.hashCode();
        return innermostFirst(tree.near(hash, 0).stream()
                .filter(entry -> entry.hash() == hash && entry.handle().keys().contains(key))
                .toList());
    }

    /** The handles that another context lacks, the innermost first. If one derives from the other, only their differences cost time. */
    public List<LockHandle> handlesNotIn(LockContext other) {
        List<HandleTree.Entry> entries = new ArrayList<>();
        all().addTo(entries, other.tree);
        entries.removeIf(entry -> other.contains(entry.handle()));
        return innermostFirst(entries);
    }

    /** Makes this context the one of the calling thread until the scope is closed there; then the one before is back. */
    public Scope attach() {
        LockContext previous = current();
        LockContext attached = new LockContext(tree, added, innermost, outer); // another one for each scope
        return attached.attach(previous, () -> handlesNotIn(previous));
    }

    /** Adds a handle to the context of the calling thread until the scope is closed there. */
    static Scope bind(LockHandle handle) {
        LockContext previous = current();
        return previous.with(handle).attach(previous, () -> previous.contains(handle) ? List.of() : List.of(handle));
    }

    /** @param fresh the handles that the scope adds */
    private Scope attach(LockContext previous, Supplier<List<LockHandle>> fresh) {
        CURRENT.set(this);
        return () -> {
            LockContext remaining = current();
            if (remaining == this) {
                restore(previous);
                return;
            }
            for (LockHandle handle : fresh.get()) {
                remaining = remaining.without(handle);
            }
            restore(remaining);
        };
    }

    private boolean isEmpty() {
        return tree == HandleTree.EMPTY && innermost == null;
    }

    private HandleTree all() {
        return tree == HandleTree.EMPTY && innermost != null ? add(tree, innermost, added - 1) : tree;
    }

    private static HandleTree add(HandleTree tree, LockHandle handle, int order) {
        HandleTree more = tree;
        for (int hash : hashes(handle)) {
            more = more.with(new HandleTree.Entry(hash, order, handle), 0);
        }
        return more;
    }

    private boolean contains(LockHandle handle) {
        if (tree == HandleTree.EMPTY) {
            return handle == innermost;
        }
        return tree.near(hashes(handle)[0], 0).stream().anyMatch(entry -> entry.handle() == handle);
    }

    private static List<LockHandle> innermostFirst(List<HandleTree.Entry> entries) {
        NavigableMap<Integer, LockHandle> byOrder = new TreeMap<>(); // a handle of several locks has several entries
        entries.forEach(entry -> byOrder.put(entry.order(), entry.handle()));
        return List.copyOf(byOrder.descendingMap().values());
    }

    /** Of a handle without locks, as mocks have it, one that no search asks for. */
    private static int[] hashes(LockHandle handle) {
        List<LockKey> keys = handle.keys();
        int[] hashes = new int[Math.max(1, keys.size())];
        for (int i = 0; i < keys.size(); i++) {
            hashes[i] = keys.get(i).hashCode();
        }
        return hashes;
    }

    private static void restore(LockContext context) {
        if (context.isEmpty()) {
            CURRENT.remove();
        } else {
            CURRENT.set(context);
        }
    }

    /** Ends what {@link #attach()} began; to be closed on the thread that opened it. */
    @FunctionalInterface
    public interface Scope extends AutoCloseable {
        @Override
        void close();
    }
}
