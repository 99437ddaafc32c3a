package io.distlock.txn.handlers

import jakarta.servlet.http.HttpServletRequest
import jakarta.servlet.http.HttpServletResponse
import jakarta.servlet.http.HttpSession
import org.springframework.context.annotation.Bean
import org.springframework.web.bind.annotation.PostMapping
import org.springframework.web.bind.annotation.RequestPart
import org.springframework.web.bind.annotation.RestController
import org.springframework.web.multipart.MultipartFile
import org.springframework.web.servlet.function.ServerResponse
import org.springframework.web.servlet.function.router

/** The counterparts of [ReactiveHandlers] in Spring MVC. */
@RestController
class ServletHandlers(private val stock: Stock) {
    @PostMapping("/file")
    fun file(work: Work, @RequestPart file: MultipartFile) = stock.take(work, file.bytes.size)

    @PostMapping("/bound-file")
    fun boundFile(work: Work, upload: Upload) = stock.take(work, upload.file.bytes.size)

    @PostMapping("/session")
    fun session(work: Work, session: HttpSession) = stock.take(work)

    @PostMapping("/raw")
    fun raw(work: Work, request: HttpServletRequest, response: HttpServletResponse) =
        response.writer.write(stock.take(work, request.inputStream.readAllBytes().size))

    @Bean
    fun routes() = router {
        POST("/function") { request ->
            val work = Work(request.param("id").get(), request.param("size").get().toInt())
            ServerResponse.ok().body(stock.take(work, request.body(String::class.java).length))
        }
    }

    class Upload(val file: MultipartFile)
}
