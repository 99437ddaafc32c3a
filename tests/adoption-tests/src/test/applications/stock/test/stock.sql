DELETE FROM stock;
INSERT INTO stock VALUES ('book', 1);
