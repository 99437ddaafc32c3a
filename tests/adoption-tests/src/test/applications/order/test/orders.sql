INSERT INTO purchase (id, item, cancelled) VALUES (1, 'book', FALSE), (2, 'pen', FALSE);
