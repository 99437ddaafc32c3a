package io.distlock.txn.autoconfigure.http.reactive;

import java.nio.file.Path;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.http.HttpHeaders;
import org.springframework.http.codec.multipart.FilePart;
import org.springframework.http.codec.multipart.FormFieldPart;
import org.springframework.http.codec.multipart.Part;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * A part whose content returns to the {@link BranchThread}. Spring keeps a large part in a file, and reads it on another thread to decode
 * a {@code @RequestPart} argument.
 */
class ReturningPart implements Part {

    private final Part part;

    private ReturningPart(Part part) {
        this.part = part;
    }

    static Part of(Part part) {
        if (part instanceof FormFieldPart) {
            return part; // always in memory
        }
        return part instanceof FilePart file ? new ReturningFilePart(file) : new ReturningPart(part);
    }

    @Override
    public String name() {
        return part.name();
    }

    @Override
    public HttpHeaders headers() {
        return part.headers();
    }

    @Override
    public Flux<DataBuffer> content() {
        return BranchThread.returning(part.content());
    }

    @Override
    public Mono<Void> delete() {
        return part.delete();
    }

    @Override
    public String toString() {
        return part.toString();
    }

    private static final class ReturningFilePart extends ReturningPart implements FilePart {

        private final FilePart file;

        ReturningFilePart(FilePart file) {
            super(file);
            this.file = file;
        }

        @Override
        public String filename() {
            return file.filename();
        }

        @Override
        public Mono<Void> transferTo(Path destination) {
            return file.transferTo(destination);
        }
    }
}
