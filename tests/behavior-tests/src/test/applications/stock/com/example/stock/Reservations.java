package com.example.stock;

import io.distlock.txn.tcc.Cancel;
import io.distlock.txn.tcc.Confirm;
import io.distlock.txn.tcc.TccParticipant;
import io.distlock.txn.tcc.Try;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;

@Component
@TccParticipant("reservations")
class Reservations {

    private final JdbcTemplate jdbc;

    Reservations(JdbcTemplate jdbc) {
        this.jdbc = jdbc;
    }

    @Try
    public void reserve(long id) {
        jdbc.update("INSERT INTO reservation VALUES (?, 'reserved')", id);
    }

    @Confirm
    public void confirm(long id) {
        jdbc.update("UPDATE reservation SET state = 'confirmed' WHERE id = ?", id);
    }

    @Cancel
    public void cancel(long id) {
        jdbc.update("UPDATE reservation SET state = 'cancelled' WHERE id = ?", id);
    }
}
