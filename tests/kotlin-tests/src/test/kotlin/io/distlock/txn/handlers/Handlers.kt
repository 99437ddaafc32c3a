package io.distlock.txn.handlers

import java.security.Principal
import java.util.concurrent.CompletableFuture
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.flow
import kotlinx.coroutines.withContext
import org.springframework.core.io.ByteArrayResource
import org.springframework.core.io.Resource
import org.springframework.http.HttpEntity
import org.springframework.http.HttpStatus
import org.springframework.http.ResponseEntity
import org.springframework.jdbc.core.JdbcTemplate
import org.springframework.transaction.annotation.Transactional
import org.springframework.transaction.support.TransactionSynchronization
import org.springframework.transaction.support.TransactionSynchronizationManager
import org.springframework.web.bind.annotation.CookieValue
import org.springframework.web.bind.annotation.ExceptionHandler
import org.springframework.web.bind.annotation.ModelAttribute
import org.springframework.web.bind.annotation.PathVariable
import org.springframework.web.bind.annotation.PostMapping
import org.springframework.web.bind.annotation.RequestBody
import org.springframework.web.bind.annotation.RequestHeader
import org.springframework.web.bind.annotation.RequestParam
import org.springframework.web.bind.annotation.RequestPart
import org.springframework.web.bind.annotation.ResponseStatus
import org.springframework.web.bind.annotation.RestController
import org.springframework.web.bind.annotation.SessionAttribute
import org.springframework.web.server.ResponseStatusException
import reactor.core.publisher.Flux
import reactor.core.publisher.Mono
import reactor.core.scheduler.Schedulers

/** What a handler needs: the row to write, and the length of the text to return. */
class Work(val id: String, val size: Int)

class Text(val text: String)

/** Writes one row for each request, with the name of its thread. */
@Transactional
class Stock(private val jdbc: JdbcTemplate) {
    fun take(work: Work): String {
        jdbc.update("INSERT INTO taken VALUES (?, ?)", work.id, Thread.currentThread().name)
        return "x".repeat(work.size)
    }

    /** Also requires that the request's whole content has arrived. */
    fun take(work: Work, received: Int): String {
        require(received == work.size) { "Received $received bytes instead of ${work.size}" }
        return take(work)
    }

    fun take(work: Work, afterCommit: () -> Unit): String {
        TransactionSynchronizationManager.registerSynchronization(
            object : TransactionSynchronization {
                override fun afterCommit() = afterCommit.invoke()
            },
        )
        return take(work)
    }
}

/** The handlers that are written in the same way for Spring MVC and WebFlux. */
@RestController
class Handlers(private val stock: Stock) {
    // -- arguments

    @PostMapping("/{name:values}")
    fun values(
        @PathVariable name: String,
        @RequestParam id: String,
        @RequestHeader size: Int,
        @CookieValue shop: String,
    ) = stock.take(Work(id, size))

    @PostMapping("/text-body")
    fun textBody(work: Work, @RequestBody body: String) = stock.take(work, body.length)

    @PostMapping("/bytes-body")
    fun bytesBody(work: Work, @RequestBody body: ByteArray) = stock.take(work, body.size)

    @PostMapping("/json-body")
    fun jsonBody(work: Work, @RequestBody body: Text) = stock.take(work, body.text.length)

    @PostMapping("/entity-body")
    fun entityBody(work: Work, entity: HttpEntity<String>) = stock.take(work, entity.body.orEmpty().length)

    @PostMapping("/form")
    fun form(work: Work, @ModelAttribute form: Text) = stock.take(work, form.text.length)

    @PostMapping("/bytes-part")
    fun bytesPart(work: Work, @RequestPart file: ByteArray) = stock.take(work, file.size)

    @PostMapping("/json-part")
    fun jsonPart(work: Work, @RequestPart json: Text) = stock.take(work, json.text.length)

    @PostMapping("/principal")
    fun principal(work: Work, principal: Principal?) = stock.take(work)

    @PostMapping("/session-attribute")
    fun sessionAttribute(work: Work, @SessionAttribute(required = false) basket: String?) = stock.take(work)

    // -- results

    @PostMapping("/bytes")
    fun bytes(work: Work) = stock.take(work).toByteArray()

    @PostMapping("/json")
    fun json(work: Work) = Text(stock.take(work))

    @PostMapping("/entity")
    fun entity(work: Work) = ResponseEntity.status(HttpStatus.CREATED).body(stock.take(work))

    @PostMapping("/resource")
    fun resource(work: Work): Resource = ByteArrayResource(stock.take(work).toByteArray())

    @PostMapping("/nothing")
    @ResponseStatus(HttpStatus.NO_CONTENT)
    fun nothing(work: Work) {
        stock.take(work)
    }

    // -- asynchronous results that stay on their thread

    @PostMapping("/mono")
    fun mono(work: Work): Mono<String> = Mono.fromCallable { stock.take(work) }

    @PostMapping("/flux")
    fun flux(work: Work): Flux<String> = Flux.defer { Flux.fromIterable(stock.take(work).chunked(CHUNK)) }

    @PostMapping("/future")
    fun future(work: Work): CompletableFuture<String> = CompletableFuture.completedFuture(stock.take(work))

    @PostMapping("/suspend")
    suspend fun suspending(work: Work) = stock.take(work)

    @PostMapping("/flow")
    fun flowing(work: Work): Flow<String> = flow { stock.take(work).chunked(CHUNK).forEach { emit(it) } }

    // -- asynchronous results that leave it

    @PostMapping("/write-then-leave")
    fun writeThenLeave(work: Work): Mono<String> = Mono.just(stock.take(work)).publishOn(Schedulers.parallel())

    @PostMapping("/subscribe-on")
    fun subscribeOn(work: Work): Mono<String> =
        Mono.fromCallable { stock.take(work) }.subscribeOn(Schedulers.boundedElastic())

    @PostMapping("/with-context")
    suspend fun onDispatcher(work: Work) = withContext(Dispatchers.IO) { stock.take(work) }

    // -- errors after a write

    @PostMapping("/exception")
    fun exception(work: Work): String = error("Out of stock after " + stock.take(work).length)

    @PostMapping("/status")
    fun status(work: Work): String {
        stock.take(work)
        throw ResponseStatusException(HttpStatus.CONFLICT)
    }

    @PostMapping("/handled")
    fun handled(work: Work): String = throw Declined(stock.take(work))

    @ExceptionHandler
    @ResponseStatus(HttpStatus.BAD_REQUEST)
    fun declined(declined: Declined) = declined.response

    class Declined(val response: String) : RuntimeException()

    private companion object {
        const val CHUNK = 1000
    }
}
