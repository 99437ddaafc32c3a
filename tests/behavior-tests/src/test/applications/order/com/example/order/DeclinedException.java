package com.example.order;

class DeclinedException extends RuntimeException {

    static void throwIf(boolean fail) {
        if (fail) {
            throw new DeclinedException();
        }
    }
}
