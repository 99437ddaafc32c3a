package io.distlock.txn.handlers

import io.distlock.devservers.TestTimeout
import io.distlock.diagnostics.catalog.CallProblem
import io.distlock.diagnostics.catalog.JoinedProblem
import io.distlock.kotlin.eventually
import java.nio.file.Files
import java.nio.file.Path
import java.util.UUID
import java.util.concurrent.CompletableFuture
import org.assertj.core.api.Assertions.assertThat
import org.assertj.core.api.Assertions.assertThatExceptionOfType
import org.awaitility.Awaitility.await
import org.junit.jupiter.api.AfterAll
import org.junit.jupiter.api.AfterEach
import org.junit.jupiter.api.BeforeAll
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.TestInstance
import org.junit.jupiter.api.extension.ExtendWith
import org.junit.jupiter.api.io.TempDir
import org.junit.jupiter.params.ParameterizedTest
import org.junit.jupiter.params.provider.Arguments
import org.junit.jupiter.params.provider.EnumSource
import org.junit.jupiter.params.provider.MethodSource
import org.junit.jupiter.params.provider.ValueSource
import org.springframework.boot.reactor.netty.NettyWebServer
import org.springframework.boot.test.system.CapturedOutput
import org.springframework.boot.test.system.OutputCaptureExtension
import org.springframework.boot.web.server.context.WebServerApplicationContext
import org.springframework.core.io.ByteArrayResource
import org.springframework.http.HttpEntity
import org.springframework.http.HttpHeaders
import org.springframework.http.MediaType
import org.springframework.http.ResponseEntity
import org.springframework.util.LinkedMultiValueMap
import org.springframework.web.client.RestClientResponseException

/** Calls each kind of handler on each [Server]: in a transaction that commits, in one that rolls back, and without one. */
@ExtendWith(OutputCaptureExtension::class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class HandlersIT {
    private lateinit var uploads: Path
    private lateinit var leaks: BufferLeaks
    private lateinit var shop: Shop

    @BeforeAll
    fun start(@TempDir directory: Path) {
        uploads = directory
        leaks = BufferLeaks()
        shop = Shop(directory)
    }

    @AfterEach
    fun noUploadRemains() = eventually { Files.walk(uploads).use { it.noneMatch(Files::isRegularFile) } }

    @AfterAll
    fun stop() {
        leaks.use {
            shop.close()
            assertThat(it.find()).isEmpty()
        }
    }

    @ParameterizedTest
    @MethodSource
    fun joins(server: Server, handler: Handler, output: CapturedOutput) {
        for (size in SIZES) {
            val committed = Call(server, handler, size)
            committed.assertResponse(shop.inTransaction(committed::send))
            assertThat(committed.writer()).isNotNull()

            val undone = Call(server, handler, size)
            undone.sendAndRollBack()
            assertThat(undone.writer()).isNull()

            assertPlainRequestWorks(server, handler, size)
        }
        assertThat(output.all).doesNotContain(CallProblem.HANDLER_ON_OTHER_THREAD.tag())
    }

    fun joins() = on(Server.entries, BLOCKING) + on(WEBFLUX, ASYNCHRONOUS + REACTIVE)

    @ParameterizedTest
    @MethodSource
    fun isReportedOnce(server: Server, handler: Handler, output: CapturedOutput) {
        // Spring's multipart parser does not always switch threads, and a handler that joins needs no report.
        await("a write that survives its rollback").pollInSameThread().atMost(TestTimeout.LIMIT).until {
            Call(server, handler, SIZES.last()).apply { sendAndRollBack() }.writer() != null
        }
        for (size in SIZES) {
            val committed = Call(server, handler, size)
            committed.assertResponse(shop.inTransaction(committed::send))
            assertThat(committed.writer()).isNotNull()

            Call(server, handler, size).sendAndRollBack()
            assertPlainRequestWorks(server, handler, size)
        }
        assertThat(output.all.lines().filter { CallProblem.HANDLER_ON_OTHER_THREAD.tag() in it })
            .singleElement()
            .asString()
            .contains("WARN", "POST /${handler.name}")
    }

    fun isReportedOnce() = on(WEBFLUX, listOf(Handler("all-parts", Body.FILE)))

    @ParameterizedTest
    @MethodSource
    fun writeOnAnotherThreadIsRejected(server: Server, handler: Handler) {
        val call = Call(server, handler, SIZES.first())

        assertThatExceptionOfType(RestClientResponseException::class.java)
            .isThrownBy { shop.inTransaction(call::send) }
            .withStackTraceContaining(JoinedProblem.OTHER_THREAD.tag())

        assertThat(call.writer()).isNull()
        assertPlainRequestWorks(server, handler, SIZES.first())
    }

    fun writeOnAnotherThreadIsRejected() = on(WEBFLUX, LEAVING + Handler("leaving-function"))

    @Test
    fun backgroundWorkOfAHandlerStaysOutside() {
        val call = Call(Server.NETTY, Handler("background"), 1)

        call.sendAndRollBack()

        assertThat(call.writer()).startsWith("boundedElastic")
    }

    @ParameterizedTest
    @MethodSource
    fun isRejected(server: Server, handler: Handler, output: CapturedOutput) {
        for (size in SIZES) {
            val call = Call(server, handler, size)
            assertThat(statusInTransaction(call)).isEqualTo(500)
            if (handler !in LEAVING) {
                assertThat(call.writer()).isNull()
            }
            assertPlainRequestWorks(server, handler, size)
        }
        assertThat(output.all).contains(CallProblem.ASYNCHRONOUS_HANDLER.tag())
    }

    fun isRejected() = on(listOf(Server.MVC), ASYNCHRONOUS + LEAVING)

    @ParameterizedTest
    @MethodSource
    fun errorRollsBack(server: Server, handler: Handler) {
        for (size in SIZES) {
            val joined = Call(server, handler, size)
            assertThat(statusInTransaction(joined)).isEqualTo(handler.status)
            assertThat(joined.writer()).isNull()

            val plain = Call(server, handler, size)
            assertThat(statusOf(plain::send)).isEqualTo(handler.status)
            assertThat(plain.writer()).isNotNull()
        }
    }

    fun errorRollsBack() =
        on(Server.entries, listOf(Handler("exception", status = 500), Handler("status", status = 409), Handler("handled", status = 400)))

    @ParameterizedTest
    @EnumSource
    fun responseBeyondTheLimitRollsBack(server: Server) {
        val call = Call(server, Handler("bytes"), 1_100_000)

        assertThat(statusInTransaction(call)).isEqualTo(500)
        assertThat(call.writer()).isNull()
    }

    @Test
    fun requestBeyondTheLimitIsRejected() {
        assertThat(statusInTransaction(Call(Server.NETTY, Handler("file", Body.FILE), 1_050_000))).isEqualTo(413)
    }

    @Test
    fun limitOfTheCodecsAppliesAsWithoutATransaction() {
        val call = Call(Server.NETTY, Handler("form", Body.FORM), Shop.CODEC_BYTES_MAX + 1)

        assertThat(statusInTransaction(call)).isEqualTo(statusOf(call::send))
    }

    @Test
    fun handlerCanBlockOnWhatReturnsToItsThread() {
        val call = Call(Server.NETTY, Handler("blocking", Body.FILE), SIZES.last())

        call.sendAndRollBack()

        assertThat(call.writer()).isNull()
    }

    @Test
    fun uploadCanBeStoredAfterTheCommit() {
        val call = Call(Server.NETTY, Handler("store-after-commit", Body.FILE), SIZES.last())

        shop.inTransaction(call::send)

        val stored = ReactiveHandlers.stored(call.id).toFile()
        eventually { stored.length() == SIZES.last().toLong() }
        stored.delete()
    }

    @Test
    fun detachedWorkAfterAnUploadStaysOutOfTheBranch() {
        val call = Call(Server.NETTY, Handler("transfer", Body.FILE), SIZES.last())

        assertThat(shop.inTransaction(call::send).body).startsWith("boundedElastic")
        assertThat(ReactiveHandlers.stored(call.id).toFile().delete()).isTrue()
    }

    @Test
    fun lookupsAndHandlersWhoseCallWritesAreNotReported(output: CapturedOutput) {
        val stock = shop.url(Server.NETTY)

        shop.inTransaction {
            shop.client.get().uri("$stock/wait").retrieve().toBodilessEntity()
            shop.client.post().uri("$stock/write-then-wait?url={url}", shop.url(Server.EXECUTOR)).retrieve().toBodilessEntity()
        }

        assertThat(output.all).doesNotContain(CallProblem.HANDLER_ON_OTHER_THREAD.tag())
    }

    @Test
    fun handlerWhoseCallOnlyReadsIsReported(output: CapturedOutput) {
        val stock = shop.url(Server.NETTY)

        shop.inTransaction {
            shop.client.post().uri("$stock/call-then-wait?url={url}", shop.url(Server.EXECUTOR) + "/wait").retrieve().toBodilessEntity()
        }

        assertThat(output.all).contains(CallProblem.HANDLER_ON_OTHER_THREAD.tag(), "POST /call-then-wait")
    }

    @Test
    fun plainRequestsKeepTheirThreads() {
        fun threadOf(server: Server, handler: String) = Call(server, Handler(handler), 1).also { it.send() }.writer()

        assertThat(threadOf(Server.EXECUTOR, "json")).startsWith("task-")
        assertThat(threadOf(Server.EXECUTOR, "mono")).doesNotStartWith("task-")
        assertThat(threadOf(Server.EXECUTOR, "suspend")).doesNotStartWith("task-")
        assertThat(threadOf(Server.NETTY, "json")).doesNotStartWith("distlock")
    }

    @ParameterizedTest
    @EnumSource(names = ["NETTY", "EXECUTOR"])
    fun plainRequestThatAHandlerResumesStaysOutOfItsTransaction(server: Server) {
        val plain = Call(server, Handler("json"), 1)
        val response = CompletableFuture.supplyAsync { plain.send("&paused") }
        eventually { shop.context(server).getBean(ReactiveHandlers::class.java).pause.currentSubscriberCount() == 1 }

        Call(server, Handler("resume"), 1).sendAndRollBack()

        plain.assertResponse(response.get())
        assertThat(plain.writer()).isNotNull()
    }

    @ParameterizedTest
    @ValueSource(strings = ["model", "audited"])
    fun handlerThatWaitsForAModelMethodKeepsItsExecutor(handler: String, output: CapturedOutput) {
        val call = Call(Server.EXECUTOR, Handler(handler), 1)

        shop.inTransaction(call::send)

        assertThat(call.writer()).startsWith("task-")
        assertThat(output.all).contains(CallProblem.HANDLER_ON_OTHER_THREAD.tag())
    }

    @Test
    fun webFluxRunsOnNetty() {
        assertThat(WEBFLUX.map { (shop.context(it) as WebServerApplicationContext).webServer }).hasOnlyElementsOfType(NettyWebServer::class.java)
    }

    private fun assertPlainRequestWorks(server: Server, handler: Handler, size: Int) {
        val plain = Call(server, handler, size)
        plain.assertResponse(plain.send())
        assertThat(plain.writer()).isNotNull()
    }

    private fun statusInTransaction(call: Call) = statusOf { shop.inTransaction(call::send) }

    private fun statusOf(failing: () -> Any) =
        assertThatExceptionOfType(RestClientResponseException::class.java).isThrownBy { failing() }.actual().statusCode.value()

    private fun on(servers: List<Server>, handlers: List<Handler>) = servers.flatMap { server -> handlers.map { Arguments.of(server, it) } }

    /** One request, whose body and response have the given size, and which writes its own row. */
    private inner class Call(private val server: Server, private val handler: Handler, private val size: Int) {
        val id = UUID.randomUUID().toString()

        fun send(query: String = ""): ResponseEntity<String> {
            val request = shop.client.post()
                .uri("${shop.url(server)}/${handler.name}?id=$id&size=$size$query")
                .header("size", "$size")
                .cookie("shop", "open")
            handler.body?.let { request.contentType(it.type).body(it.of("x".repeat(size))) }
            return request.retrieve().toEntity(String::class.java)
        }

        fun sendAndRollBack() {
            assertThatExceptionOfType(Cancelled::class.java).isThrownBy {
                shop.inTransaction {
                    assertResponse(send())
                    throw Cancelled()
                }
            }
        }

        fun assertResponse(response: ResponseEntity<String>) {
            assertThat(response.statusCode.value()).isEqualTo(handler.status)
            assertThat(response.body.orEmpty().lines().sumOf { line -> line.removePrefix("{\"text\"").count { it == 'x' } })
                .isEqualTo(if (handler.status == 204) 0 else size)
        }

        fun writer() = shop.writerOf(server, id)
    }

    private class Cancelled : RuntimeException()

    class Handler(val name: String, val body: Body? = null, val status: Int = 200) {
        override fun toString() = name
    }

    enum class Body(val type: MediaType, val of: (String) -> Any) {
        TEXT(MediaType.TEXT_PLAIN, { it }),
        JSON(MediaType.APPLICATION_JSON, ::Text),
        FORM(MediaType.APPLICATION_FORM_URLENCODED, { field("text", it) }),
        FILE(MediaType.MULTIPART_FORM_DATA, { field("file", upload(it)) }),
        JSON_PART(MediaType.MULTIPART_FORM_DATA, { field("json", asJson(Text(it))) }),
    }

    private companion object {
        val SIZES = listOf(4096, 1_000_000)
        val WEBFLUX = listOf(Server.NETTY, Server.EXECUTOR)

        val BLOCKING = listOf(
            Handler("values"),
            Handler("text-body", Body.TEXT),
            Handler("bytes-body", Body.TEXT),
            Handler("json-body", Body.JSON),
            Handler("entity-body", Body.TEXT),
            Handler("form", Body.FORM),
            Handler("file", Body.FILE),
            Handler("bound-file", Body.FILE),
            Handler("bytes-part", Body.FILE),
            Handler("json-part", Body.JSON_PART),
            Handler("principal"),
            Handler("session"),
            Handler("session-attribute"),
            Handler("raw", Body.TEXT),
            Handler("function", Body.TEXT),
            Handler("bytes"),
            Handler("json"),
            Handler("entity", status = 201),
            Handler("resource"),
            Handler("nothing", status = 204),
        )
        val ASYNCHRONOUS = listOf("mono", "flux", "future", "suspend", "flow", "write-then-leave").map(::Handler)
        val REACTIVE = listOf("custom-argument", "own-exchange", "many-sessions", "unused-model").map(::Handler) +
            listOf(Handler("mono-body", Body.TEXT), Handler("store-then-write", Body.FILE))
        val LEAVING = listOf("subscribe-on", "with-context").map(::Handler)

        fun field(name: String, value: Any) = LinkedMultiValueMap<String, Any>().apply { add(name, value) }

        fun upload(text: String) = object : ByteArrayResource(text.toByteArray()) {
            override fun getFilename() = ReactiveHandlers.FILE_NAME
        }

        fun asJson(value: Any) = HttpEntity(value, HttpHeaders().apply { contentType = MediaType.APPLICATION_JSON })
    }
}
