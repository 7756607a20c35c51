// A register over HTTP that is stored in goleveldb. Each write is synced.
package main

import (
	"errors"
	"io"
	"log"
	"net/http"

	"github.com/syndtr/goleveldb/leveldb"
	"github.com/syndtr/goleveldb/leveldb/opt"
)

func main() {
	db, err := leveldb.OpenFile("/data/db", nil)
	if err != nil {
		log.Fatal(err)
	}
	key := []byte("x")
	http.HandleFunc("GET /", func(w http.ResponseWriter, r *http.Request) {
		value, err := db.Get(key, nil)
		if errors.Is(err, leveldb.ErrNotFound) {
			value = []byte("null")
		} else if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		w.Write(value)
	})
	http.HandleFunc("PUT /", func(w http.ResponseWriter, r *http.Request) {
		value, err := io.ReadAll(r.Body)
		if err == nil {
			err = db.Put(key, value, &opt.WriteOptions{Sync: true})
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	})
	log.Fatal(http.ListenAndServe("store:8080", nil))
}
