/** Promises for IndexedDB. */

const resultOf = (request) =>
  new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error);
  });

export async function openStorage(name, stores) {
  const opening = indexedDB.open(name, 1);
  opening.onupgradeneeded = () => {
    for (const store of stores) opening.result.createObjectStore(store);
  };
  const db = await resultOf(opening);
  return {
    readAll: (store) => resultOf(db.transaction(store).objectStore(store).getAll()),
    /** `change` gets the stores of one transaction, by their names. */
    write: (change) =>
      new Promise((resolve, reject) => {
        const transaction = db.transaction(stores, "readwrite");
        transaction.oncomplete = resolve;
        transaction.onabort = () => reject(transaction.error);
        change(Object.fromEntries(stores.map((store) => [store, transaction.objectStore(store)])));
      }),
  };
}
