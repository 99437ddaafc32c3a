package io.distlock.txn.handlers

import io.distlock.diagnostics.catalog.CallProblem
import java.nio.file.Path
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.extension.ExtendWith
import org.junit.jupiter.api.io.TempDir
import org.springframework.boot.test.system.CapturedOutput
import org.springframework.boot.test.system.OutputCaptureExtension

/** Not part of [HandlersIT], because closing a [Shop] stops the event loops that all Netty servers of the JVM share. */
@ExtendWith(OutputCaptureExtension::class)
class RejectedHandlersIT {
    @Test
    fun handlerOnAnotherThreadOnlyWarnsEvenIfItIsListed(@TempDir directory: Path, output: CapturedOutput) {
        Shop(directory, "distlock.diagnostics.reject=calls.handler-on-other-thread").use { shop ->
            fun post(path: String) = shop.inTransaction {
                shop.client.post().uri(shop.url(Server.NETTY) + path).retrieve().toBodilessEntity()
            }

            post("/call-then-wait?url=${shop.url(Server.EXECUTOR)}/wait")

            assertThat(output.all).contains(CallProblem.HANDLER_ON_OTHER_THREAD.tag(), "POST /call-then-wait")
            post("/only-wait")
            assertThat(output.all).contains("POST /only-wait")
        }
    }
}
